import type { ReactNode } from "react";
import { clientCommands } from "../../controls/command/clientCommands.ts";
import { perform } from "../../controls/command/perform.ts";
import { newestRequest } from "../../panels/request/requestText.ts";
import { usePage, useView } from "../../pageContext.ts";
import { Actionable } from "../marks/Actionable.tsx";
import { Arrow } from "../marks/Arrow.tsx";
import { Label } from "../marks/Label.tsx";
import { MARGIN } from "./clusterLayout.ts";
import type { LabLayout } from "./clusterLayout.ts";
import { laneOf } from "./lanes.ts";
import type { End } from "./lanes.ts";

/** The height of the row above the ring, which holds every client but the first. */
export const CLIENT_ROW = 46;
const ROW_MIDDLE = 20;
const WIDTH = 98;

/** The first client is beside the top node. Those that do not fit in the row above share its last place. */
export function clientEnds(layout: LabLayout, clients: readonly string[]): Record<string, End> {
  const { box, seats, outline, ring } = layout;
  const half = WIDTH / 2;
  const pitch = 2 * half + 8;
  const wanted = seats[0]!.x - outline - 38 - half;
  const left = Math.max(half + MARGIN, wanted);
  const last = Math.max(0, Math.floor((ring.width - left - half) / pitch));
  const clearance = 2 * outline + (seats[0]!.side === "above" ? 4 * box.text : 0);
  const y = Math.max(ROW_MIDDLE, seats[0]!.y - clearance - ROW_MIDDLE);
  // Pushed toward the top node, the client rises to leave room for its arrow.
  const rise = Math.min(outline, 2 * (left - wanted));
  // With more nodes, the last one's label needs the room.
  const lift = seats[0]!.side === "above" ? 2.2 * outline : seats.length > 3 ? outline / 2 : rise;
  const endOf = (at: number): End =>
    at === 0
      ? { x: left, y: seats[0]!.y - lift, gap: half }
      : { x: left + Math.min(at - 1, last) * pitch, y, gap: 1.4 * box.text };
  return Object.fromEntries(clients.map((name, at) => [name, endOf(at)]));
}

interface ClientsProps {
  readonly layout: LabLayout;
  readonly names: readonly string[];
  readonly ends: Readonly<Record<string, End>>;
}

/** The clients, and an arrow to the broker that the user's own client is waiting for. */
export function Clients({ layout, names, ends }: ClientsProps): ReactNode {
  const awaited = useView(({ world }) => {
    const request = newestRequest(world?.requests);
    return request?.state === "waiting" && request.client === "c1" ? request.to : "";
  });
  const [own, broker] = [ends["c1"], layout.seats[names.indexOf(awaited)]];
  const [from, to] = own && broker ? laneOf(own, broker, 6) : [];
  const all = Object.entries(ends);
  return (
    <g className={all.length > 1 ? "has-client-row" : undefined}>
      {from && to ? <Arrow from={[from.x, from.y]} to={[to.x, to.y]} tone="client" /> : null}
      {all.map(([name, end]) => {
        const [first, ...more] = all.filter(([, { x, y }]) => x === end.x && y === end.y);
        return first?.[0] === name ? (
          <Pill key={name} name={name} at={end} em={layout.box.text} more={more.length} />
        ) : null;
      })}
    </g>
  );
}

interface PillProps {
  readonly name: string;
  readonly at: End;
  readonly em: number;
  /** The number of other clients that the pill represents. */
  readonly more: number;
}

function Pill({ name, at: { x, y }, em, more }: PillProps): ReactNode {
  const page = usePage();
  const isInLab = useView(({ route, embed }) => route.screen === "lab" && embed === null);
  const show = (): void => {
    const own = clientCommands(name, page.store.getState()).find(
      ({ id }) => id === `settings:${name}`,
    );
    if (own !== undefined && more === 0) perform(own, page);
    else page.dispatch({ kind: "select", selection: { kind: "clients" } });
  };
  const label = useView(({ world }) => {
    const client = world?.clients.find((one) => one.name === name);
    return client === undefined ? name : `${name}, ${client.what}, ${client.state}`;
  });
  const title = useView(({ world }) => {
    const client = world?.clients.find((one) => one.name === name);
    if (client === undefined) return `Client ${name}`;
    return client.kind === "guest" ? client.what || name : `${client.kind} ${name}`;
  });
  const [width, height] = [WIDTH, 2.3 * em];
  const box = { x: x - width / 2, y: y - height / 2, width, height };
  return (
    <Actionable
      of={`client:${name}`}
      label={`Client ${label}`}
      {...box}
      isRound
      onSelect={isInLab ? show : undefined}
    >
      <g className="mark-pill mark-client">
        <rect {...box} rx={height / 2} />
        <Label
          x={x}
          y={y}
          anchor="middle"
          width={width - 10}
          size={name === "c1" ? em : 0}
          isStrong
        >
          {more === 0 ? title : `${more + 1} clients`}
        </Label>
      </g>
    </Actionable>
  );
}
