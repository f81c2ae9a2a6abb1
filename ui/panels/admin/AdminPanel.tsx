import { ONLY_WATCHED } from "../../controls/command/realBrokers.ts";
import { useView } from "../../pageContext.ts";
import { Console } from "./Console.tsx";
import { Dials } from "./Dials.tsx";
import { IsrForm } from "./IsrForm.tsx";
import { NewTopic } from "./NewTopic.tsx";
import { Nodes } from "./Nodes.tsx";
import { Topics } from "./Topics.tsx";

/** Manages topics and nodes, with forms or with console commands. */
export function AdminPanel() {
  const realBrokers = useView((state) => state.realBrokers ?? null);
  return (
    <section className="cluster" aria-label="Admin">
      {realBrokers === "watched" ? <p className="small quiet">{ONLY_WATCHED}</p> : null}
      <fieldset disabled={realBrokers === "watched"}>
        <NewTopic />
        <Topics />
        <IsrForm />
        <Nodes />
        <Console />
      </fieldset>
      {realBrokers === null ? <Dials /> : null}
    </section>
  );
}
