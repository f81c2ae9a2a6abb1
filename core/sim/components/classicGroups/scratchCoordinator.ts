import type { GroupApiContext } from "../../../broker/apis/apiContext.ts";
import { GroupCoordinator } from "../../../broker/groups/groupCoordinator.ts";
import type { GroupEvent } from "../../../broker/groups/groupEvent.ts";
import { connectionOf } from "../../../broker/outbox.ts";
import type { Origin } from "../../../broker/outbox.ts";
import type { ClientRequest, Response } from "../../../wire/index.ts";
import type { Chance } from "../../chance.ts";
import type { Observed } from "../../checkers/classicGroups/specifiedGroup.ts";
import type { Answered, Served } from "../../checkers/requests/servedRequests.ts";
import { dispatch } from "../coordinator/dispatch.ts";
import { ScratchTopic } from "../coordinator/scratchTopic.ts";

/** A real group coordinator without a broker, which collects its responses and events. */
export class ScratchCoordinator implements GroupApiContext {
  readonly clock = { nowUs: 0, wallOffsetUs: 0 };
  readonly topic: ScratchTopic = new ScratchTopic();
  readonly groups: GroupCoordinator;
  readonly answered: Answered[] = [];
  readonly events: GroupEvent[] = [];
  readonly out: GroupApiContext["out"] = {
    respond: (origin: Origin, response: Response) => {
      const served = this.#connections[connectionOf(origin)!]!;
      this.answered.push(Object.assign(served, { response }) as Answered);
    },
  };
  readonly #connections: Served[] = [];

  constructor(config: Observed["config"], chance: Chance) {
    this.groups = new GroupCoordinator({
      clock: this.clock,
      topic: this.topic,
      random: chance.below,
      initialRebalanceDelayMs: config.groupInitialRebalanceDelayMs,
      timeouts: config,
      respond: this.out.respond,
      emit: (event) => this.events.push(event),
    });
  }

  /** Hands the request to its handler, on a connection of its own. */
  send<Request extends ClientRequest>(
    request: Request,
    apiVersion: number,
  ): Served<Request["api"]> {
    const clientId = "app";
    const served = {
      apiVersion,
      clientId,
      api: request.api,
      request,
      isQueued: false,
      beganAtUs: 0,
    };
    const connection = this.#connections.push(served as Served) - 1;
    dispatch(this, { kind: "client", connection, clientId, apiVersion }, request);
    return served as unknown as Served<Request["api"]>;
  }
}
