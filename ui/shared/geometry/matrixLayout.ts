/** The columns of the partition matrix. */
export interface MatrixLayout {
  readonly pitch: number;
  readonly columns: readonly { readonly name: string; readonly x: number }[];
  /** The column group headings: topics or health states. */
  readonly heads: readonly MatrixHead[];
  /** Whether partition numbers go under the headings or beside them. */
  readonly numbers: "under" | "beside" | "none";
  readonly width: number;
}
interface MatrixHead {
  readonly text: string;
  /** The part of the text that fits. */
  readonly shown: string;
  readonly x: number;
}

/** A partition and its health rank; 0 is worst. */
export interface MatrixItem {
  readonly name: string;
  readonly rank: number;
}

/** The label for each rank. */
const RANKS = ["down", "below min ISR", "under-replicated", "healthy"] as const;

const FIRST_X = 56;
const WIDE_PITCH = 38;
const WIDE_MAX = 8;
const WIDE_GAP = 44;
const MEDIUM_MAX = 24;
const MEDIUM_PITCH_MAX = 26;
const NUMBER_PITCH_MIN = 13;
/** Narrower columns would be impossible to distinguish or click. */
const DENSE_PITCH_MIN = 2.5;
const GAP = 10;
const LETTER = 5.8;

/**
 * Up to 8 partitions get wide columns with topic names beside them, and up to 24 get the names above. Beyond
 * that, columns are narrow and sorted by health, worst first, and only those that fit are shown.
 */
export function matrixLayout(items: readonly MatrixItem[], width: number): MatrixLayout {
  const byTopic = groupBy(items, ({ name }) => topicOf(name));
  const wide = FIRST_X + items.length * WIDE_PITCH + (byTopic.length - 1) * WIDE_GAP;
  if (items.length <= WIDE_MAX && wide <= width) {
    const layout = place(byTopic, WIDE_PITCH, WIDE_GAP, "beside");
    const heads = layout.heads.map((head) => ({
      ...head,
      shown: shorten(head.text, head.x === FIRST_X ? FIRST_X : WIDE_GAP),
      x: head.x - 6,
    }));
    return { ...layout, heads };
  }
  const pitch = pitchOf(items.length, byTopic.length, width);
  if (items.length <= MEDIUM_MAX && pitch >= NUMBER_PITCH_MIN) {
    return place(byTopic, Math.min(MEDIUM_PITCH_MAX, pitch), GAP, "under");
  }
  const columnsMax = Math.floor((width - FIRST_X - (RANKS.length - 1) * GAP) / DENSE_PITCH_MIN);
  const fitting = items.toSorted((a, b) => a.rank - b.rank).slice(0, columnsMax);
  const byHealth = groupBy(fitting, ({ rank }) => RANKS[rank] ?? "").map(({ text, names }) => {
    const count = items.filter(({ rank }) => RANKS[rank] === text).length;
    const rest = count > names.length ? `, ${names.length} shown` : "";
    return { text: `${count} ${text}${rest}`, names };
  });
  const dense = pitchOf(fitting.length, byHealth.length, width);
  const layout = place(byHealth, Math.min(NUMBER_PITCH_MIN, dense), GAP, "none");
  // A truncated count would mislead, and the panel's header already counts unhealthy partitions.
  return { ...layout, heads: layout.heads.filter(({ text, shown }) => shown === text) };
}

interface Group {
  readonly text: string;
  readonly names: readonly string[];
}

function place(
  groups: readonly Group[],
  pitch: number,
  gap: number,
  numbers: MatrixLayout["numbers"],
): MatrixLayout {
  const columns: { name: string; x: number }[] = [];
  const heads: MatrixHead[] = [];
  let x = FIRST_X;
  for (const { text, names } of groups) {
    if (x > FIRST_X) x += gap;
    heads.push({ text, shown: shorten(text, names.length * pitch + gap), x });
    for (const name of names) {
      columns.push({ name, x: x + pitch / 2 });
      x += pitch;
    }
  }
  return { pitch, columns, heads, numbers, width: x };
}

function pitchOf(columns: number, groups: number, width: number): number {
  return (width - FIRST_X - (groups - 1) * GAP) / columns;
}

function groupBy(items: readonly MatrixItem[], keyOf: (item: MatrixItem) => string): Group[] {
  const groups = new Map<string, string[]>();
  for (const item of items) {
    const key = keyOf(item);
    const names = groups.get(key);
    if (names === undefined) groups.set(key, [item.name]);
    else names.push(item.name);
  }
  return [...groups].map(([text, names]) => ({ text, names }));
}

/** Empty when not even two letters fit. */
function shorten(text: string, width: number): string {
  const letters = Math.floor((width - 4) / LETTER);
  if (text.length <= letters) return text;
  return letters < 3 ? "" : `${text.slice(0, letters - 1)}…`;
}

/** "orders-1" is partition 1 of "orders". Topic names can contain dashes too. */
export function topicOf(partitionName: string): string {
  return partitionName.slice(0, partitionName.lastIndexOf("-"));
}

export function numberOf(partitionName: string): string {
  return partitionName.slice(partitionName.lastIndexOf("-") + 1);
}
