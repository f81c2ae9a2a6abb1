import { WIDER_THAN_PHONE } from "./breakpoints.ts";
import { useMedia } from "./hooks/useMotion.ts";

/** Whether the window is as narrow as a phone. The page then has the class "phone". */
export function useIsPhone(): boolean {
  return !useMedia(WIDER_THAN_PHONE);
}
