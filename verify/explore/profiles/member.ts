import { CODEC } from "../../../core/host/replicate/codec.ts";
import { KeyHistory, LINEARIZABLE } from "../../../core/invariants/linearizability.ts";
import type { KeyRequest, KeyResult } from "../../../core/invariants/linearizability.ts";
import type { Profile } from "../../../core/explore/director.ts";
import { memberProfile } from "../../../core/replicateCheck/profile.ts";
import type { MemberWorld } from "../../../core/replicateCheck/memberWorld.ts";
import type { ClientRequest } from "../../../core/replicateCheck/workload.ts";
import { Registers } from "../../crashloop/registers.ts";

const KEY = "x";
const TYPES = ["write", "write", "read", "read", "cas"] as const;

/** The search of `checkStateMachine` on one register, whose history must also be linearizable. */
export const MEMBER: Profile<MemberWorld> = memberProfile((world) => {
  const history = new KeyHistory();
  let lastWritten = 0;

  function keyRequestOf(type: KeyRequest["type"]): KeyRequest {
    if (type === "read") return { type, key: KEY };
    const from = lastWritten++;
    return type === "write"
      ? { type, key: KEY, value: from + 1 }
      : { type, key: KEY, from, to: from + 1 };
  }

  function requestOf(draw: number, node: number): ClientRequest {
    const request = keyRequestOf(TYPES[draw]!);
    const operation = history.call(node, request, world.nowUs);
    const resolve = (result: unknown): void => {
      history.finish(operation, result as KeyResult, world.nowUs);
      if (history.misfit !== null)
        world.report(LINEARIZABLE, history.misfit.text, { nodes: [node] });
    };
    return {
      ...(request.type === "read"
        ? { query: (machine) => (machine as Registers).execute(request) }
        : { command: { id: operation.id, request } }),
      resolve,
      reject: ({ mayTakeEffect }) =>
        mayTakeEffect ? history.abandon(operation) : resolve({ type: "rejected" }),
    };
  }

  return {
    codec: CODEC,
    burstMax: 5,
    create: () => new Registers(),
    draw: (chance) => chance.below(TYPES.length),
    requestOf,
  };
});
