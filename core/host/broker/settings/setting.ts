import { integer, WrongValue } from "../../../base/settingValue.ts";

/** A broker setting, given in a properties file or as a command-line flag. */
export interface Setting<Value> {
  /** The name in Kafka's `server.properties`, if Kafka has this setting. */
  readonly name: string;
  /** Aliases of `name`. The help lists the first. */
  readonly flags?: readonly string[];
  /** The value's placeholder in the help: "N". */
  readonly value: string;
  /** The help text, without a final period. */
  readonly meaning: string;
  /** Whether an empty value means "unset". By default it is an error. */
  readonly mayBeEmpty?: boolean;
  /** True if the value is only validated and reported to clients. The help omits such a setting. */
  readonly hasNoEffect?: boolean;
  /** Parses the value. Throws `WrongValue` if it is invalid. */
  readonly read: (text: string) => Value;
}

export function choice<Value extends string>(values: readonly Value[]) {
  return (text: string): Value => {
    const value = values.find((one) => one === text.toLowerCase());
    if (value !== undefined) return value;
    throw new WrongValue(`must be ${values.join(" or ")}, not "${text}"`);
  };
}

const PORT_MAX = 65_535;
export const port = integer(1, PORT_MAX);

/** "HOST:PORT", where the host is optional, or "[IPV6]:PORT". */
const ADDRESS = /^(?<host>\[[\da-f:.]+\]|[\w.-]*):(?<port>\d{1,5})$/i;

/** Parses an address to connect to, which requires a host: "127.0.0.1:9092". */
export function address(text: string): string {
  const listened = listenAddress(text);
  if (!listened.startsWith(":")) return listened;
  throw new WrongValue(`must be an address such as 127.0.0.1:9092, not "${text}"`);
}

/** Parses an address to listen on. ":9092" means all interfaces. */
export function listenAddress(text: string): string {
  const groups = ADDRESS.exec(text)?.groups;
  const number = Number(groups?.["port"]);
  if (number >= 1 && number <= PORT_MAX) return text;
  throw new WrongValue(`must be an address such as 127.0.0.1:9092, not "${text}"`);
}

/** Reads a comma-separated list. Spaces and a trailing comma are allowed. */
export function list<Value>(read: (text: string) => Value) {
  return (text: string): readonly Value[] =>
    text
      .replace(/,\s*$/, "")
      .split(",")
      .map((each) => read(each.trim()));
}
