import { createContext, useContext } from "react";
import type { WorkshopPort } from "./workshop.ts";

const WorkshopContext = createContext<WorkshopPort | null>(null);

export const WorkshopProvider = WorkshopContext.Provider;

export function useWorkshop(): WorkshopPort {
  const port = useContext(WorkshopContext);
  if (port === null) throw new Error("useWorkshop must be called inside a WorkshopProvider.");
  return port;
}
