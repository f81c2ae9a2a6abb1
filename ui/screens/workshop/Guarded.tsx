import { Component } from "react";
import type { ReactNode } from "react";

interface GuardedProps {
  readonly fallback: ReactNode;
  readonly children: ReactNode;
}

/** Shows `fallback` if its children throw. Edited code can make the engine report anything. */
export class Guarded extends Component<GuardedProps, { readonly hasFailed: boolean }> {
  override state = { hasFailed: false };

  static getDerivedStateFromError(): { readonly hasFailed: boolean } {
    return { hasFailed: true };
  }

  override render(): ReactNode {
    return this.state.hasFailed ? this.props.fallback : this.props.children;
  }
}
