import type { ReactNode } from "react";
import { Ring } from "../scenes/cluster/Ring.tsx";
import { Sentence } from "../screens/story/Sentence.tsx";

export const Stage = ({ children }: { children?: ReactNode }): ReactNode => (
  <div className="stage">
    <Sentence />
    {children}
    <Ring />
  </div>
);
