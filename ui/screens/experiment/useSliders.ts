import { useLayoutEffect } from "react";
import { usePage, useView } from "../../pageContext.ts";
import type { ExperimentPort } from "./experiment.ts";

interface Sliders {
  /** Set if the URL's values are invalid. */
  readonly error: string | null;
  readonly move: (slider: number, value: number) => void;
}

/** The route holds the sliders' values, and the experiment follows it. */
export function useSliders(port: ExperimentPort): Sliders {
  const { dispatch } = usePage();
  const linked = useView(({ route }) => (route.screen === "lesson" ? route.sliders : null));
  const initial = port.sliders.map((slider) => slider.initial).join("_");
  const parts = (linked ?? initial).split("_");
  const isValid =
    parts.length === port.sliders.length &&
    port.sliders.every(({ stops }, at) => stops.map(String).includes(parts[at]!));
  const shown = isValid ? parts.join("_") : initial;
  useLayoutEffect(() => {
    for (const [at, value] of shown.split("_").map(Number).entries())
      if (port.state().values[at] !== value) port.move(at, value);
  }, [port, shown]);
  return {
    error: isValid
      ? null
      : `The sliders have no setting “${linked?.slice(0, 30)}”, so they show their defaults.`,
    move(slider, value) {
      const text = shown.split("_").with(slider, `${value}`).join("_");
      const sliders = text === initial ? null : text;
      dispatch({ kind: "navigate", to: { screen: "lesson", sliders }, replaces: true });
    },
  };
}
