import type { PartitionView, RecordView, ReplicaLogView } from "@chronik/core/view";
import { countText } from "../shared/countText.ts";
import { fittingText } from "../shared/geometry/fittingText.ts";
import { SmallReplica } from "../shared/glyph/SmallReplica.tsx";
import { usePage, useView } from "../pageContext.ts";
import { useSize } from "../shared/hooks/useSize.ts";

const HEAD = 20;
const FIRST_X = 140;
/** A short log has room for each record's key and value, a longer one only for its key. */
const WIDE_PITCH = 64;
const PITCH = 30;
const END_ROOM = 118;
/** The width of a label such as "LEO 41". */
const LABEL_WIDTH = 48;
const TEXT_HEIGHT = 11;

/** Each replica's records, and the high watermark. */
export function Replicas({ partition, row }: { partition: PartitionView; row: number }) {
  const [box, size] = useSize<HTMLDivElement>({ width: 456, height: 78 });
  const ends = partition.replicaLogs.map((log) => log.logEndOffset);
  const end = Math.max(...ends, partition.highWatermark, 0);
  const room = size.width - FIRST_X - END_ROOM;
  const pitch = end * WIDE_PITCH <= room ? WIDE_PITCH : PITCH;
  const columns = Math.max(2, Math.min(12, Math.floor(room / pitch)));
  const first = Math.max(0, end - columns);
  const x = (offset: number): number => FIRST_X + (Math.max(first, offset) - first) * pitch;
  const height = HEAD + partition.replicaLogs.length * row;
  const flagX = x(partition.highWatermark);
  // A label such as "HW 20.1k" needs a wider flag.
  const flagWidth = countText(partition.highWatermark).length > 3 ? 56 : 46;
  const leaderEnd = partition.replicaLogs.find((log) => log.role === "leader")?.logEndOffset ?? end;
  return (
    <div className="replicas" ref={box}>
      <svg
        width={size.width}
        height={height + 2}
        role="group"
        aria-label={`${partition.name}, high watermark ${partition.highWatermark}`}
      >
        <Offsets first={first} end={end} flag={partition.highWatermark} x={x} />
        {partition.replicaLogs.map((log, at) => (
          <Row
            key={log.node}
            partition={partition}
            log={log}
            first={first}
            leaderEnd={leaderEnd}
            x={x}
            y={HEAD + at * row + row / 2 - 1}
            width={size.width}
            cell={{ width: pitch - 2, height: row - 3 }}
          />
        ))}
        <path className="stroke-ink w2 none" d={`M${flagX - 1} 15V${height}`} />
        <path className="fill-ink" d={`M${flagX - 2} 0h${flagWidth}v15h-${flagWidth}z`} />
        <text className="t-ms fill-inverse middle" x={flagX + flagWidth / 2 - 2} y="8">
          <title>{`high watermark ${partition.highWatermark}: consumers can read up to here`}</title>
          HW {countText(partition.highWatermark)}
        </text>
      </svg>
    </div>
  );
}

/** Places a label after the end of a log, or after the high watermark line if that would cross the text. */
function labelX(endX: number, flagX: number): number {
  return flagX >= endX && flagX < endX + LABEL_WIDTH ? flagX + 8 : endX + 6;
}

interface OffsetsProps {
  readonly first: number;
  readonly end: number;
  readonly flag: number;
  readonly x: (offset: number) => number;
}

/** Labels the offsets, except under the high watermark flag. */
function Offsets({ first, end, flag, x }: OffsetsProps) {
  // Long numbers need two columns.
  const step = end <= 1_000 ? 1 : 2;
  const labels = [];
  for (let offset = first; offset < end; offset += step) {
    if (offset >= flag && x(offset) < x(flag) + 60) continue;
    labels.push(
      <text key={offset} className="t-m middle" x={(x(offset) + x(offset + 1)) / 2 - 1} y="8">
        <title>{`offset ${offset}`}</title>
        {countText(offset)}
      </text>,
    );
  }
  return labels;
}

interface RowProps {
  readonly partition: PartitionView;
  readonly log: ReplicaLogView;
  readonly first: number;
  readonly leaderEnd: number;
  readonly x: (offset: number) => number;
  readonly y: number;
  readonly width: number;
  readonly cell: BoxProps["cell"];
}

function Row({ partition, log, first, leaderEnd, x, y, width, cell }: RowProps) {
  const { dispatch } = usePage();
  const hasLied = useView(({ world }) => world?.nodes[log.node]?.hasDiskLied ?? false);
  const { highWatermark } = partition;
  const behind = leaderEnd - log.logEndOffset;
  const { logStartOffset: start, logEndOffset: end } = log;
  const count = Math.max(0, end - first);
  const offsets = Array.from({ length: count }, (_, at) => first + at);
  const startText = start === 0 ? "" : `log start offset ${start}, `;
  return (
    <g
      role="group"
      aria-label={`${log.node}: ${startText}log end offset ${end}, high watermark ${log.highWatermark}, ${roleText(partition, log, behind)}`}
      data-ref={`replica:${partition.name}@${log.node}`}
    >
      <SmallReplica x={5} y={y + 2} size={7} look={log.role} isDown={!log.alive} />
      <text
        className="pick"
        x="15"
        y={y}
        onClick={() => dispatch({ kind: "selectNode", node: log.node })}
      >
        <tspan className={log.alive ? "t-s" : "t-s fill-ink-2"}>{log.node}</tspan>{" "}
        {log.alive ? (log.role === "leader" ? "partition leader" : "follower") : "down"}
      </text>
      {first > start ? (
        <path className="stroke-line w15 none dash-fine" d={`M${FIRST_X - 10} ${y}h8`} />
      ) : null}
      {offsets.map((offset) =>
        offset < start ? (
          <Deleted key={offset} offset={offset} x={x(offset)} y={y} />
        ) : (
          <Box
            key={offset}
            offset={offset}
            record={log.records.find((one) => one.offset === offset)}
            cell={cell}
            id={`record:${partition.name}:${offset}`}
            alive={log.alive}
            durable={offset < log.durableOffset}
            visible={offset < highWatermark}
            x={x(offset)}
            y={y - cell.height / 2}
          />
        ),
      )}
      {log.highWatermark === highWatermark || log.highWatermark < first ? null : (
        <path className="stroke-ink w15 none" d={`M${x(log.highWatermark) - 1} ${y - 7}v14`}>
          <title>{`${log.node}’s last known high watermark is ${log.highWatermark}`}</title>
        </path>
      )}
      <text className="t-mi" x={labelX(x(end), x(highWatermark))} y={y}>
        <title>{`log start offset ${start}, log end offset ${end}`}</title>
        LEO {countText(end)}
      </text>
      <text
        className={!log.alive || hasLied || log.role === "outOfIsr" ? "t-bad end" : "t-m end"}
        x={width}
        y={y}
      >
        {/* There is no room for the lag, which the log end offsets show anyway. */}
        {hasLied ? "fsync lied" : roleText(partition, log, 0)}
      </text>
    </g>
  );
}

/** An offset below the log start offset, removed by retention or by a DeleteRecords request. */
function Deleted({ offset, x, y }: { offset: number; x: number; y: number }) {
  return (
    <path className="stroke-line w15 none" d={`M${x + 3} ${y}h14`}>
      <title>{`offset ${offset}: deleted`}</title>
    </path>
  );
}

interface BoxProps {
  readonly id: string;
  readonly offset: number;
  /** Keys and values are known only for the selected partition's latest records. */
  readonly record: RecordView | undefined;
  readonly alive: boolean;
  readonly durable: boolean;
  /** Whether the record is below the high watermark, so that consumers can read it. */
  readonly visible: boolean;
  readonly x: number;
  readonly y: number;
  readonly cell: { readonly width: number; readonly height: number };
}

/** A record, with the scenes' looks: solid on disk, and with a hatched rim in memory. */
function Box({ id, offset, record, alive, durable, visible, x, y, cell }: BoxProps) {
  const { width, height } = cell;
  const { key = "", value = "", transaction } = record ?? {};
  const isMarker = transaction === "marker";
  const content = isMarker
    ? `${value} marker`
    : `${key} = ${value}${transaction ? `, ${transaction}` : ""}`;
  const name = record === undefined ? "" : `: ${content}`;
  const outline =
    transaction === "open" ? "stroke-ink" : transaction === "aborted" ? "stroke-bad" : null;
  const note = durable ? (visible ? "" : ", not yet readable") : ", in memory";
  const text =
    record === undefined ? "" : isMarker ? value : width > PITCH ? `${key}=${value}` : key;
  const solid = alive && !isMarker ? "fill-client" : "fill-ink-2";
  const fill = durable ? (outline === null ? solid : `fill-stage ${outline}`) : "hatched-client";
  return (
    <g data-ref={id}>
      <title>{`offset ${offset}${name}${note}`}</title>
      <rect className={fill} x={x} y={y} {...cell} rx="2" />
      {durable ? null : (
        <rect className="fill-stage" x={x + 3} y={y + 2} width={width - 6} height={height - 4} />
      )}
      {height < TEXT_HEIGHT ? null : (
        <text
          className={`t-mi middle ${durable && outline === null ? "fill-label" : ""}`}
          textDecoration={transaction === "aborted" ? "line-through" : undefined}
          x={x + width / 2}
          y={y + height / 2}
        >
          {fittingText(text, width - 2)}
        </text>
      )}
    </g>
  );
}

function roleText({ proposedIsr }: PartitionView, log: ReplicaLogView, behind: number): string {
  const isJoining = log.role === "outOfIsr" && (proposedIsr?.includes(log.node) ?? false);
  const place = isJoining ? "joining ISR" : log.role === "outOfIsr" ? "out of ISR" : "in ISR";
  return behind > 0 ? `${place}, behind by ${countText(behind)}` : place;
}
