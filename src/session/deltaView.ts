import { flightLabel, isSameList } from "@chronik/core/view";
import type { FlightView, WorldView } from "@chronik/core/view";

/**
 * Messages dominate a keyframe's size and rendering cost, so a keyframe keeps only those that are in flight
 * or ended within this window.
 */
const ENDED_US = 100_000;
const FLIGHTS_MAX = 64;
/** The maximum number of message templates, which is enough for all recurring messages. */
const TEMPLATES_MAX = 512;
/** The number of pending requests that the page lists. */
const PENDING_MAX = 8;
/** The fields that keyframes omit. */
export const LEFT_OUT = {
  disks: {},
  diskBytes: {},
  writePaths: {},
  writtenSizes: {},
  acknowledgmentTimes: {},
  inspection: null,
  lookups: [],
  runDetails: [],
};

/** The memory cost of the parts of a view that are not lists. */
const BASE_COST = 50;
/** The memory cost of a new template, such as a partition in which a non-numeric field changed. */
const TEMPLATE_COST = 3;
/** The memory cost of the lists of corners in a lane of offsets, which are copied whenever they grow. */
const LANE_COST = 25;
const CHARACTERS_PER_COST = 100;

/** The fields in which typically only numeric values (times, offsets and terms) change between keyframes. */
type Templates = Pick<
  WorldView,
  | "nodes"
  | "readies"
  | "logs"
  | "writtenLogs"
  | "partitions"
  | "partitionDetails"
  | "clients"
  | "flights"
>;

/**
 * A view stored as a delta from the previous keyframe. It omits large details that are only viewed while
 * paused.
 */
export class DeltaView {
  /** The view's own objects, or objects from earlier views that differ only in numeric values. */
  readonly templates: Templates;
  /** The numbers that differ, in the format of `DeltaWriter`. */
  readonly changes: string;
  readonly rest: Omit<WorldView, keyof Templates | keyof typeof LEFT_OUT>;
  /** Message templates by label, shared by all keyframes of a run. */
  readonly #known: Map<string, FlightView>;
  /** The additional memory that this keyframe uses, in units of about 100 bytes. */
  readonly cost: number;

  constructor(view: WorldView, before: DeltaView | null) {
    const { nodes, readies, logs, writtenLogs, partitions, ...others } = view;
    const { partitionDetails, clients, flights: all, ...rest } = others;
    const sinceUs = view.nowUs - ENDED_US;
    const flights = all
      .filter((one) => one.heldAtUs !== null || (one.lostAtUs ?? one.arrivesAtUs) >= sinceUs)
      .slice(-FLIGHTS_MAX);
    const writes = view.writes.filter(({ endsAtUs }) => endsAtUs >= sinceUs);
    const pending = view.pending.slice(0, PENDING_MAX);
    const writer = new DeltaWriter();
    this.#known = before === null ? new Map() : before.#known;
    this.templates = {
      nodes: templatesOf(nodes, before?.templates.nodes, writer),
      readies: templatesOf(readies, before?.templates.readies, writer),
      logs: templatesOf(logs, before?.templates.logs, writer),
      writtenLogs: templatesOf(writtenLogs, before?.templates.writtenLogs, writer),
      partitions: templatesOf(partitions, before?.templates.partitions, writer),
      partitionDetails: templatesOf(partitionDetails, before?.templates.partitionDetails, writer),
      clients: templatesOfList(clients, before?.templates.clients, writer),
      flights: flights.map((flight) => templateOfFlight(flight, this.#known, writer)),
    };
    this.changes = writer.text();
    const kept: Partial<WorldView> = Object.fromEntries(
      Object.entries(rest).filter(([key]) => !(key in LEFT_OUT)),
    );
    this.rest = { ...(kept as typeof rest), writes, pending };
    const listed = flights.length + writes.length + pending.length;
    const changed = TEMPLATE_COST * writer.newTemplates + this.changes.length / CHARACTERS_PER_COST;
    const laneCount = (view.consumption ?? []).flatMap(({ lanes }) => lanes).length;
    this.cost = BASE_COST + listed + changed + LANE_COST * laneCount;
  }

  /** Rebuilds the view. Each call creates new objects wherever numbers changed. */
  view(): WorldView {
    return {
      ...this.rest,
      ...LEFT_OUT,
      ...restored(this.templates, new DeltaReader(this.changes)),
    };
  }
}

/** Returns `before` if the new values differ from it only in numeric fields. */
function templatesOf<Value>(
  values: Readonly<Record<string, Value>>,
  before: Readonly<Record<string, Value>> = {},
  writer: DeltaWriter,
): Readonly<Record<string, Value>> {
  const entries = Object.entries(values);
  const templates = entries.map(([key, value]): [string, Value] => [
    key,
    writer.templateOf(value, before[key]),
  ]);
  const hasSameKeys = isSameList(Object.keys(values), Object.keys(before));
  const isSame = hasSameKeys && templates.every(([key, template]) => template === before[key]);
  return isSame ? before : Object.fromEntries(templates);
}

/** Like `templatesOf`, for a list. */
function templatesOfList<Value>(
  values: readonly Value[],
  before: readonly Value[] = [],
  writer: DeltaWriter,
): readonly Value[] {
  const templates = values.map((value, at) => writer.templateOf(value, before[at]));
  return isSameList(templates, before) ? before : templates;
}

/**
 * Reuses the template of a message with the same label; for example, all heartbeats from n1 to n2 are alike.
 */
function templateOfFlight(flight: FlightView, known: Map<string, FlightView>, writer: DeltaWriter) {
  const label = flightLabel(flight);
  const before = known.get(label);
  const template = writer.templateOf(flight, before);
  if (before !== undefined || known.size < TEMPLATES_MAX) known.set(label, template);
  return template;
}

/**
 * Writes the numbers that differ from the templates as a comma-separated list. An entry that does not
 * directly follow the previous change is prefixed with its distance and a colon.
 */
class DeltaWriter {
  newTemplates = 0;
  #entries: string[] = [];
  /** The number of values compared so far, and that count at the time of the last write. */
  #count = 0;
  #writtenCount = 0;

  /** Returns `before` if `value` differs from it only in numeric fields, and otherwise `value`. */
  templateOf<Value>(value: Value, before: Value | undefined): Value {
    const [length, count, writtenCount] = [this.#entries.length, this.#count, this.#writtenCount];
    if (before !== undefined && this.#isLike(value, before)) return before;
    // Roll back the numbers written before the mismatch was found.
    this.#entries.length = length;
    this.#count = count;
    this.#writtenCount = writtenCount;
    this.newTemplates += 1;
    this.#isLike(value, value);
    return value;
  }

  text(): string {
    return this.#entries.join(",");
  }

  #isLike(value: unknown, template: unknown): boolean {
    if (typeof value === "number" && typeof template === "number") {
      this.#write(value, template);
      return true;
    }
    if (!isData(value) || !isData(template)) return value === template;
    const keys = Object.keys(value);
    const templateKeys = Object.keys(template);
    return (
      keys.length === templateKeys.length &&
      keys.every((key, at) => key === templateKeys[at] && this.#isLike(value[key], template[key]))
    );
  }

  #write(value: number, before: number): void {
    this.#count += 1;
    if (value === before) return;
    const further = this.#count - this.#writtenCount;
    this.#writtenCount = this.#count;
    this.#entries.push(`${further === 1 ? "" : `${further}:`}${changeOf(value, before)}`);
  }
}

/** Encodes an integer as a base-36 difference, and any other number verbatim. */
function changeOf(value: number, before: number): string {
  const difference = value - before;
  const isWhole = Number.isSafeInteger(value) && Number.isSafeInteger(difference);
  return isWhole ? difference.toString(36) : `=${value}`;
}

/** Reads what `DeltaWriter` wrote. */
class DeltaReader {
  readonly #entries: readonly string[];
  #at = 0;
  /** The distance to the next changed number. */
  #left = Infinity;
  #change = "";

  constructor(text: string) {
    this.#entries = text === "" ? [] : text.split(",");
    this.#read();
  }

  /** Returns the next number, given its value in the template. */
  next(before: number): number {
    this.#left -= 1;
    if (this.#left > 0) return before;
    const change = this.#change;
    this.#read();
    return change.startsWith("=") ? Number(change.slice(1)) : before + parseInt(change, 36);
  }

  #read(): void {
    const entry = this.#entries[this.#at++];
    const colonAt = entry?.indexOf(":") ?? -1;
    this.#left = entry === undefined ? Infinity : colonAt === -1 ? 1 : parseInt(entry, 10);
    this.#change = entry?.slice(colonAt + 1) ?? "";
  }
}

/** Returns the template itself if none of its numbers changed. */
function restored<Template>(template: Template, changes: DeltaReader): Template;
function restored(template: unknown, changes: DeltaReader): unknown {
  if (typeof template === "number") return changes.next(template);
  if (!isData(template)) return template;
  let value: Record<string, unknown> | null = null;
  for (const key of Object.keys(template)) {
    const now = restored(template[key], changes);
    if (now === template[key]) continue;
    value ??= shallowCopy(template);
    value[key] = now;
  }
  return value ?? template;
}

const isData = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null;

/** Plain assignment is safe: keys are field, node or partition names, never `__proto__`. */
const shallowCopy = (data: Readonly<Record<string, unknown>>): Record<string, unknown> =>
  Object.assign<object, Record<string, unknown>>(Array.isArray(data) ? [] : {}, data);
