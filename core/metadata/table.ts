/**
 * Immutable maps in insertion order, for topics and partitions. A change returns a new table in amortized
 * constant time. Every `ReadonlyMap` is a valid table.
 */
export type Table<Row extends object> = ReadonlyMap<string, Row>;

/** A row before and after a change; undefined where the table has none. */
export type RowChange<Row> = readonly [
  key: string,
  before: Row | undefined,
  after: Row | undefined,
];

/** Smaller tables are plain maps, which are cheap to copy and faster to read. */
const COPIED_ROWS_MAX = 128;

/** Returns the table with this row, or without its key if `row` is undefined. */
export function withRow<Row extends object>(
  table: Table<Row>,
  key: string,
  row: Row | undefined,
): Table<Row> {
  if (table.size >= COPIED_ROWS_MAX) return Version.appendable(table).with(key, row);
  return assign(new Map(table), key, row);
}

/** The rows that differ between two tables. A recent predecessor costs only the changes since. */
export function changedRows<Row extends object>(
  before: Table<Row>,
  after: Table<Row>,
): RowChange<Row>[] {
  if (before === after) return [];
  const keys = Version.keysBetween(before, after) ?? new Set([...after.keys(), ...before.keys()]);
  const changes: RowChange<Row>[] = [];
  for (const key of keys) {
    const [old, row] = [before.get(key), after.get(key)];
    if (old !== row) changes.push([key, old, row]);
  }
  return changes;
}

/** The rows that have these keys, in the table's order. */
export function rowsOf<Row extends object>(table: Table<Row>, keys: Iterable<string>): Row[] {
  const wanted = new Set(keys);
  if (wanted.size === 0) return [];
  if (table instanceof Version) return (table as Version<Row>).rowsOf(wanted);
  const rows: Row[] = [];
  for (const [key, row] of table) if (wanted.has(key)) rows.push(row);
  return rows;
}

/** Returns a function that finds rows by a second key, through an index that the versions of a table share. */
export function indexBy<Row extends object>(
  valueOf: (row: Row) => string,
): (table: Table<Row>, value: string) => Row[] {
  const indexes = new WeakMap<object, { seen: Table<Row>; keys: Map<string, Set<string>> }>();
  return (table, value) => {
    const owner = table instanceof Version ? table.log : table;
    const index = indexes.get(owner) ?? { seen: new Map(), keys: new Map<string, Set<string>>() };
    if (index.seen !== table) indexes.set(owner, index);
    // Keys are never removed, because earlier versions may still have them.
    for (const [key, , row] of changedRows(index.seen, table)) {
      if (row) index.keys.set(valueOf(row), (index.keys.get(valueOf(row)) ?? new Set()).add(key));
    }
    index.seen = table;
    const rows: Row[] = [];
    for (const key of index.keys.get(value) ?? []) {
      const row = table.get(key);
      if (row !== undefined && valueOf(row) === value) rows.push(row);
    }
    return rows;
  };
}

/** The table as a `Map`. It is built once per table. */
export function toMap<Row extends object>(table: Table<Row>): Table<Row> {
  return table instanceof Version ? (table as Version<Row>).map : table;
}

export function isMap(table: Table<object>): boolean {
  return !(table instanceof Version);
}

function assign<Row>(map: Map<string, Row>, key: string, row: Row | undefined): Map<string, Row> {
  if (row === undefined) map.delete(key);
  else map.set(key, row);
  return map;
}

interface Write<Row> {
  readonly key: string;
  readonly row: Row | undefined;
  /** This write's position in the log, and that of the write which inserted the key. */
  readonly at: number;
  readonly insertedAt: number;
  /** The previous write to this key. */
  readonly previous: Write<Row> | undefined;
}

interface Log<Row> {
  readonly writes: Write<Row>[];
  readonly latest: Map<string, Write<Row>>;
}

/** A prefix of an append-only log of writes. Later writes lie beyond the prefix, so a version never changes. */
class Version<Row extends object> implements Table<Row> {
  readonly log: Log<Row>;
  readonly size: number;
  readonly #length: number;
  #map: Table<Row> | null = null;

  constructor(log: Log<Row>, size: number) {
    this.log = log;
    this.size = size;
    this.#length = log.writes.length;
  }

  /** Starts a new log if the table already has a successor, or if half of its log is obsolete. */
  static appendable<Row extends object>(table: Table<Row>): Version<Row> {
    const isLatest = table instanceof Version && table.#length === table.log.writes.length;
    if (isLatest && table.#length <= 2 * table.size) return table as Version<Row>;
    let version = new Version<Row>({ writes: [], latest: new Map() }, 0);
    for (const [key, row] of table) version = version.with(key, row);
    return version;
  }

  /** The keys that were written between two versions; null unless they share a log. */
  static keysBetween(a: Table<object>, b: Table<object>): Set<string> | null {
    if (!(a instanceof Version && b instanceof Version && a.log === b.log)) return null;
    const [from, to] = [Math.min(a.#length, b.#length), Math.max(a.#length, b.#length)];
    return new Set(a.log.writes.slice(from, to).map(({ key }) => key));
  }

  with(key: string, row: Row | undefined): Version<Row> {
    const { writes, latest } = this.log;
    const previous = latest.get(key);
    const at = writes.length;
    const existed = previous?.row !== undefined;
    const write = { key, row, at, insertedAt: existed ? previous.insertedAt : at, previous };
    writes.push(write);
    latest.set(key, write);
    return new Version(this.log, this.size + Number(row !== undefined) - Number(existed));
  }

  rowsOf(keys: ReadonlySet<string>): Row[] {
    return [...keys]
      .flatMap((key) => this.#lastWrite(key) ?? [])
      .sort((a, b) => a.insertedAt - b.insertedAt)
      .flatMap(({ row }) => row ?? []);
  }

  #lastWrite(key: string): Write<Row> | undefined {
    let write = this.log.latest.get(key);
    while (write !== undefined && write.at >= this.#length) write = write.previous;
    return write;
  }

  get map(): Table<Row> {
    this.#map ??= this.log.writes
      .slice(0, this.#length)
      .reduce((map, { key, row }) => assign(map, key, row), new Map<string, Row>());
    return this.#map;
  }

  get(key: string): Row | undefined {
    return this.#lastWrite(key)?.row;
  }

  has(key: string): boolean {
    return this.get(key) !== undefined;
  }

  keys(): MapIterator<string> {
    return this.map.keys();
  }

  values(): MapIterator<Row> {
    return this.map.values();
  }

  entries(): MapIterator<[string, Row]> {
    return this.map.entries();
  }

  [Symbol.iterator](): MapIterator<[string, Row]> {
    return this.map.entries();
  }

  forEach(visit: (row: Row, key: string, table: Table<Row>) => void, self?: unknown): void {
    this.map.forEach(visit, self);
  }
}
