import type { ReportStrip } from "@chronik/core/view";
import type { ReactNode } from "react";
import { Ring } from "../../scenes/cluster/Ring.tsx";

export const ReportStage = ({ strip }: { strip: ReportStrip | null }): ReactNode => (
  <Ring replicasOf={strip?.partition} />
);
