import type { AnyField } from "../../../base/field.ts";
import { ACTIONS } from "../../../actions/actions.ts";
import { diskActions } from "../../../actions/diskActions.ts";
import { networkActions } from "../../../actions/networkActions.ts";
import { nodeActions } from "../../../actions/nodeActions.ts";
import { raftActions } from "../../../actions/raftActions.ts";
import type { ActionBody } from "../../../sim/index.ts";
import type { AdminResult } from "../../../wire/index.ts";
import { isObject } from "../../arguments.ts";
import type { Check } from "../conditions.ts";
import { ClusterStopped, WAIT_MS } from "../context.ts";
import type { ClusterContext } from "../context.ts";
import {
  hasEnded,
  hasRead,
  hasShutDown,
  hasSnapshot,
  hasSucceeded,
  isMetadataShared,
  isServing,
  isVoter,
  lastResponse,
} from "./completion.ts";
import { actionWith, readAction } from "./readAction.ts";
import type { ActionMethods } from "./types.ts";

type Kind = ActionBody["kind"];

/** Each of these actions has a method of the same name. */
const CLUSTER_ACTIONS = { ...nodeActions, ...diskActions, ...networkActions, ...raftActions };

/** `Pick` rejects an action whose method `ActionMethods` does not declare. */
type MethodName = keyof Pick<ActionMethods, keyof typeof CLUSTER_ACTIONS>;

/** Enough election timeouts for several split votes and the recovery that follows. */
const ELECTIONS_MAX = 30;
/** The longest that a controlled shutdown waits for other brokers. */
const SHUTDOWN_MS = 7_000;

/** Starts an action without waiting for its outcome. A new broker gets its port first. */
export async function startAction(context: ClusterContext, action: ActionBody): Promise<void> {
  context.throwIfHalted();
  if (!["addNode", "addLearner", "addVoter"].includes(action.kind)) context.act(action);
  else await context.gateway.addBroker(() => context.act(action));
}

export function actionMethods(context: ClusterContext): ActionMethods {
  const { world } = context;
  const { electionTicks, tickUs } = world.options;
  const timeoutMs = Math.max(WAIT_MS, (ELECTIONS_MAX * electionTicks * tickUs) / 1_000);

  /** Takes an action, given its fields or its only broker, and returns the id of that broker. */
  function take(kind: Kind, given: unknown = {}, where = `${kind}()`): number {
    const required = Object.entries<AnyField>(ACTIONS[kind].fields).filter(
      ([, field]) => !field.isOptional,
    );
    const isOnlyBroker = required.map(([name]) => name).join() === "node" && !isObject(given);
    const fields = isOnlyBroker ? { node: given } : given;
    const action = actionWith(where, kind, fields);
    context.act(action);
    return "node" in action ? (action.node ?? 0) : 0;
  }

  /** A method for an action that takes effect immediately. */
  // oxlint-disable-next-line typescript/require-await -- Errors must reject the promise instead of throwing.
  const immediate = (kind: Kind, where?: string) => async (given?: unknown) =>
    void take(kind, given, where);

  const until = (check: Check, options = { timeoutMs }): Promise<void> =>
    context.wait(check, options);

  /** Waits for the admin operation that the latest action started. It has a deadline of its own. */
  async function operation(kind: Kind, id = world.history.operations.length): Promise<AdminResult> {
    await until(hasSucceeded(`${kind}()`, id), { timeoutMs: Infinity });
    const { result } = lastResponse(world, id)!;
    await until(isMetadataShared(world));
    return result!;
  }

  async function addBroker(kind: "addNode" | "addLearner"): Promise<number> {
    context.throwIfHalted();
    let [node, id] = [0, 0];
    await context.gateway.addBroker(() => {
      context.act({ kind });
      [node, id] = [world.processes.length, world.history.operations.length];
    });
    await operation(kind, id);
    await until(isServing(node));
    return node;
  }

  const immediateMethods = Object.fromEntries(
    (Object.keys(CLUSTER_ACTIONS) as Kind[]).map((kind) => [kind, immediate(kind)]),
  ) as Record<MethodName, ReturnType<typeof immediate>>;

  return {
    ...immediateMethods,
    restart: async (broker) => unlessStopped(until(isServing(take("restart", broker)))),
    shutDown: async (broker) =>
      unlessStopped(
        until(hasShutDown(take("shutDown", broker)), { timeoutMs: timeoutMs + SHUTDOWN_MS }),
      ),
    powerCut: () => immediate("powerCut")(),
    powerOn: async () => {
      const down = world.processes.filter(({ state }) => state !== "running");
      take("powerOn");
      await unlessStopped(Promise.all(down.map(({ node }) => until(isServing(node)))));
    },
    addNode: () => addBroker("addNode"),
    addLearner: () => addBroker("addLearner"),
    promote: async (broker) => {
      const node = take("promote", broker);
      await unlessStopped(until(isVoter(node)).then(() => until(isServing(node))));
    },
    removeNode: async (broker) => {
      take("removeNode", broker);
      await unlessStopped(operation("removeNode"));
    },
    repair: async (broker) => {
      const node = take("repair", broker);
      await unlessStopped(operation("repair").then(() => until(isServing(node))));
    },
    admin: async (options) => {
      take("admin", options);
      return operation("admin");
    },

    cut: (...nodes) => immediate("cut")({ nodes }),
    heal: (...nodes) => immediate("heal")(nodes.length > 0 ? { nodes } : {}),
    loseMessages: (percent) =>
      immediate("setNetwork")({ ...world.network, lossPercent: percent ?? null }),

    slowDisk: (node, on = true) =>
      immediate("diskFault", "slowDisk()")({ node, fault: "slow", on }),

    snapshot: async (broker) => unlessStopped(until(hasSnapshot(world, take("snapshot", broker)))),
    readMetadata: async (options) => {
      const node = take("readMetadata", options);
      const { broker } = world.processes[node - 1]!;
      await until(hasRead(world, node));
      return broker!.lastRead!.topics!;
    },
    readRecord: async (options) => {
      const node = take("readRecord", options);
      const { broker } = world.processes[node - 1]!;
      await until(hasRead(world, node, options.raftGroup));
      return broker!.lastReadOf(options.raftGroup)?.record ?? null;
    },

    startProducer: immediate("startProducer"),
    startConsumer: immediate("startConsumer"),
    setLoad: immediate("setLoad"),
    setWork: immediate("setWork"),
    restartClient: immediate("restartClient"),
    stopClient: async (options) => {
      take("stopClient", options);
      // A producer gives up its pending records at its delivery timeout.
      const deliveryMs = world.options.producerDeliveryTimeoutUs / 1_000;
      await unlessStopped(until(hasEnded(options.client), { timeoutMs: timeoutMs + deliveryMs }));
    },

    act: async (action) => startAction(context, readAction("act()", action)),
  };
}

/** A test may end while a fault that it scheduled, such as a restart on a timer, is still in progress. */
async function unlessStopped(work: Promise<unknown>): Promise<void> {
  try {
    await work;
  } catch (error) {
    if (!(error instanceof ClusterStopped)) throw error;
  }
}
