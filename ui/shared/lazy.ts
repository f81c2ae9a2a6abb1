import { createElement, lazy, useEffect, useState } from "react";
import type { ComponentType } from "react";
import { diagnoseLoadFailure, LoadError } from "../panels/notice/LoadError.tsx";
import type { LoadFailure } from "../panels/notice/LoadError.tsx";

/**
 * A screen that loads on first render and shows an error if that fails. Loading is retried on
 * every mount, when the network comes back, and when the user clicks "Try again".
 */
export function lazyWithFallback<Props extends object>(
  load: () => Promise<ComponentType<Props>>,
): ComponentType<Props> {
  /** Null while a retry is in progress. */
  type Result = ComponentType<Props> | LoadFailure | null;
  const attempt = () => load().catch(() => null);
  const tryAgain = async () => {
    const component = await attempt();
    if (component !== null) return component;
    const failure = await diagnoseLoadFailure();
    // The network may have recovered just after the failed attempt.
    return (failure === "unknown" ? await attempt() : null) ?? failure;
  };
  function Retrying(props: Props) {
    const [result, setResult] = useState<Result>(null);
    useEffect(() => {
      const retry = (): void => void tryAgain().then((next) => setResult(() => next));
      const onOnline = (): void => {
        setResult((before: Result) => (typeof before === "string" ? null : before));
        retry();
      };
      retry();
      addEventListener("online", onOnline);
      return () => removeEventListener("online", onOnline);
    }, []);
    if (result !== null && typeof result !== "string") return createElement(result, props);
    return createElement(LoadError, { failure: result });
  }
  return lazy(async () => ({ default: (await attempt()) ?? Retrying }));
}
