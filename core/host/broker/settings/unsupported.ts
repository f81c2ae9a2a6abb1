import { WrongValue } from "../../../base/settingValue.ts";
import { isIgnorable } from "./kafkaNames.ts";

interface Unsafe {
  /** Values that match this broker's behavior anyway. Default: only the empty value. */
  readonly harmless?: RegExp;
  readonly reason: string;
}

const POLICY: Unsafe = { reason: "this broker enforces no policies" };
const KEYSTORE: Unsafe = {
  reason: "keys and certificates come from ssl.keystore.location and ssl.truststore.location",
};

/** Ignoring one of these would expose or delete data. */
const UNSAFE: ReadonlyMap<string, Unsafe> = new Map(
  Object.entries({
    "alter.config.policy.class.name": POLICY,
    "authorizer.class.name": { reason: "there are no ACLs, so every user has full access" },
    "config.providers": { reason: "placeholders in values are not expanded" },
    "create.topic.policy.class.name": POLICY,
    "log.cleaner.enable": { harmless: /^true$/i, reason: "compacted topics are always compacted" },
    "ssl.cipher.suites": { reason: "the broker uses the default cipher suites of Node.js" },
    "ssl.enabled.protocols": {
      harmless: /^$|TLSv1\.2/,
      reason: "the broker accepts TLS 1.2 and 1.3",
    },
    "ssl.engine.factory.class": KEYSTORE,
    "ssl.keystore.certificate.chain": KEYSTORE,
    "ssl.keystore.key": KEYSTORE,
    "ssl.truststore.certificates": KEYSTORE,
  }),
);

/** Explanations for settings that an operator is likely to rely on. */
const NOTES: ReadonlyMap<string, string> = new Map([
  ["metadata.log.dir", "The metadata is stored in log.dirs."],
  ["process.roles", "Every node is both a broker and a controller."],
  ["sasl.jaas.config", "Users are read from the file given by --users."],
  ["zookeeper.connect", "Brokers form a cluster only through controller.quorum.voters."],
]);

/** "listener.name.internal.plain.sasl.jaas.config" overrides "sasl.jaas.config". */
const LISTENER_PREFIX = /^listener\.name\.[\w-]+\.(?:[\w-]+\.(?=sasl\.|connections\.max\.reauth))?/;

/**
 * Checks a setting that this broker does not apply. Returns the warning text that follows its name, or null
 * if Kafka has no such setting either.
 *
 * @throws WrongValue if ignoring the setting would be unsafe
 */
export function warningFor(
  fullName: string,
  value: string,
  isApplied: (name: string) => boolean,
): string | null {
  const name = fullName.replace(LISTENER_PREFIX, "");
  if (isApplied(name) && name.startsWith("ssl.")) {
    throw new WrongValue(`is not supported: all listeners share their TLS settings. Use ${name}`);
  }
  const unsafe = UNSAFE.get(name);
  if (unsafe !== undefined && !(unsafe.harmless ?? /^$/).test(value)) {
    throw new WrongValue(`is not supported: ${unsafe.reason}. Remove the line to start without it`);
  }
  const isKafkas = unsafe !== undefined || isIgnorable(name) || isApplied(name);
  return isKafkas ? `has no effect here. ${NOTES.get(name) ?? ""}`.trim() : null;
}
