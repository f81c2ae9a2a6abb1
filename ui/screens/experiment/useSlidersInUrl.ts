import { useEffect, useState } from "react";
import type { ExperimentPort } from "./experiment.ts";

/** Restores the sliders from the URL, and keeps them there. Returns an error if the URL's values are invalid. */
export function useSlidersInUrl(port: ExperimentPort, values: readonly number[]): string | null {
  const { sliders } = port;
  const [linked] = useState(() => new URLSearchParams(location.search).get("sliders")?.split("_"));
  const isValid =
    linked?.length === sliders.length &&
    sliders.every(({ stops }, at) => stops.map(String).includes(linked[at]!));
  useEffect(() => {
    if (isValid) linked.forEach((value, at) => port.move(at, Number(value)));
  }, [port, linked, isValid]);
  const isInitial = sliders.every(({ initial }, at) => initial === values[at]);
  const parameter = isInitial ? "" : `&sliders=${values.join("_")}`;
  useEffect(() => {
    const search = location.search.replace(/&sliders=[^&]*/, "") + parameter;
    if (search !== location.search) history.replaceState(history.state, "", search);
  }, [parameter]);
  return linked === undefined || isValid || !isInitial
    ? null
    : `The sliders have no setting “${linked.join("_").slice(0, 30)}”, so they show their defaults.`;
}
