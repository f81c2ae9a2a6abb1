/** A process that locks and unlocks a directory on request. */
import { Server } from "node:net";
import type { ListenOptions } from "node:net";
import { lockDirectory } from "../../storage/disk/directoryLock.ts";

export type LockRequest = { readonly lock: string } | "unlock";
/** "ready", "locked", "unlocked", or the message of an error. */
export type LockResponse = string;

const [disguise] = process.argv.slice(2);
if (disguise === "darwin") Object.defineProperty(process, "platform", { value: "darwin" });
if (disguise === "other-node-version") renameSockets();

let unlock = async (): Promise<void> => {};

process.on("message", (request: LockRequest) => {
  void handle(request).then(respond, (error: Error) => respond(error.message));
});
respond("ready");

async function handle(request: LockRequest): Promise<LockResponse> {
  if (request === "unlock") {
    await unlock();
    return "unlocked";
  }
  unlock = await lockDirectory(request.lock, "Stop it.");
  return "locked";
}

function respond(response: LockResponse): void {
  process.send?.(response);
}

/** Node.js 20 pads the name of an abstract socket and later versions do not, so their names never collide. */
function renameSockets(): void {
  const listen = Reflect.get(Server.prototype, "listen") as (path: string) => Server;
  Reflect.set(Server.prototype, "listen", function (this: Server, at: string | ListenOptions) {
    return listen.call(this, `${typeof at === "string" ? at : at.path}-padding`);
  });
}
