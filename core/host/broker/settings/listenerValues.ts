import { WrongValue } from "../../../base/settingValue.ts";
import { list, listenAddress } from "./setting.ts";

/** An entry of `listeners` or `advertised.listeners`. */
export interface NamedAddress {
  /** Uppercase; empty if the entry has no name. */
  readonly name: string;
  /** An advertised address may omit its host (":9092") or its port ("a.example:"). */
  readonly address: string;
}

export const PROTOCOLS: readonly string[] = ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"];

/** Parses "PLAINTEXT://:9092", or a bare address. */
export function listener(text: string): NamedAddress {
  const { name, address } = split(text);
  return { name, address: listenAddress(address) };
}

export function advertisedListener(text: string): NamedAddress {
  const { name, address } = split(text);
  if (address.includes(":")) return { name, address: listenAddress(address) };
  if (/^[\w.-]+$/.test(address)) return { name, address: `${address}:` };
  throw new WrongValue(`must be HOST or HOST:PORT, not "${text}"`);
}

function split(text: string): NamedAddress {
  const [, name = "", address = ""] = /^(?:([\w-]+):\/\/)?(.*)$/s.exec(text) ?? [];
  return { name: name.toUpperCase(), address };
}

export function listenerName(text: string): string {
  if (/^[\w-]+$/.test(text)) return text.toUpperCase();
  throw new WrongValue(`must be a listener name such as CONTROLLER, not "${text}"`);
}

export function protocol(text: string): string {
  if (PROTOCOLS.includes(text.toUpperCase())) return text.toUpperCase();
  throw new WrongValue(`must use the protocol ${PROTOCOLS.join(" or ")}, not "${text}"`);
}

/** Returns the protocols by listener name. */
export function protocolMap(text: string): ReadonlyMap<string, string> {
  const entries = list((entry) => {
    const [, name, value = ""] = /^([\w-]+)\s*:\s*(.*)$/.exec(entry) ?? [];
    if (name !== undefined) return [listenerName(name), protocol(value)] as const;
    throw new WrongValue(`must have entries such as CONTROLLER:PLAINTEXT, not "${entry}"`);
  })(text);
  const map = new Map(entries);
  if (entries.every(([name, value]) => map.get(name) === value)) return map;
  throw new WrongValue("maps one listener to two protocols");
}
