/**
 * A broker process, forked with its ID, addresses and data directory. Sends the parent a message when it is
 * ready.
 */
import { runBroker } from "../../core/host/broker/runBroker.ts";

const [, , id = "", addresses = "", folder = ""] = process.argv;
const broker = await runBroker({
  id: Number(id),
  addresses: addresses.split(","),
  folder,
  // Auto-created topics would legitimately use memory and trip the memory limit.
  config: { autoCreateTopics: false },
  log: () => {},
});
await broker.ready;
process.send?.("ready");
process.on("message", () => process.send?.(process.memoryUsage.rss()));
process.on("disconnect", () => void broker.stop());
