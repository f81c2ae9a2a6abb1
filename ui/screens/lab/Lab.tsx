import { TopBar } from "../../controls/bar/TopBar.tsx";
import { DeferredPanel } from "./DeferredPanel.tsx";
import type { ScreenProps } from "../screenProps.ts";
import { Rail } from "../../rail/Rail.tsx";
import { TimePanel } from "../../controls/time/TimePanel.tsx";
import { BothPanels } from "./BothPanels.tsx";
import { MiddleColumn } from "./MiddleColumn.tsx";
import { NarrowLab } from "./NarrowLab.tsx";
import { PhoneLab } from "./PhoneLab.tsx";

/** Lab mode: every panel, laid out for the window's width. */
export function Lab(props: ScreenProps) {
  if (props.layout === "full") return <WideLab {...props} />;
  return props.layout === "phone" ? <PhoneLab {...props} /> : <NarrowLab {...props} />;
}

function WideLab({ dialog, onDialog, choice, side }: ScreenProps) {
  return (
    <>
      <TopBar compact={false} dialog={dialog} onDialog={onDialog} />
      <DeferredPanel name="rail">
        <Rail />
      </DeferredPanel>
      <MiddleColumn withLeader />
      <section className="side" aria-label="Details">
        <BothPanels choice={choice} side={side} />
      </section>
      <TimePanel />
    </>
  );
}
