import type { RunOptions } from "../../machines/options/runOptions.ts";
import type { ClientHost } from "../clientSide.ts";
import type { ReadRecord } from "../history.ts";
import type { HistoryLog } from "../historyLog.ts";
import { LeaderSender } from "../leaderSender.ts";
import { produceRequest } from "../networkClient.ts";
import type { ClientParts, NetworkClient } from "../networkClient.ts";
import { deadLetterTopic } from "./tuning.ts";

/** The producer with which a consumer's application puts aside the records that it cannot process. */
export class DeadLetters {
  isSending = false;
  readonly #topic: string;
  readonly #sender: LeaderSender;
  readonly #options: RunOptions;
  readonly #host: ClientHost;
  readonly #history: HistoryLog;
  readonly #network: NetworkClient;

  constructor(source: string, ...parts: ClientParts) {
    [this.#options, this.#host, this.#history, this.#network] = parts;
    this.#topic = deadLetterTopic(source);
    this.#sender = new LeaderSender(this.#options, this.#host, this.#network);
    this.#network.producesApart = true;
  }

  send({ key, value }: ReadRecord, then: (isStored: boolean) => void): void {
    const { nowUs, wallOffsetUs = 0 } = this.#host;
    const record = { topic: this.#topic, partition: 0, key, value, acks: -1 } as const;
    const batch = {
      partition: 0,
      records: [record],
      timestampMs: Math.floor((nowUs + wallOffsetUs) / 1_000),
    };
    const facts = { kind: "produce", ...record, recordCount: 1, partitionCount: 1 } as const;
    this.isSending = true;
    this.#sender.toLeader(produceRequest(record, [batch], this.#options), facts, (stored) => {
      this.isSending = false;
      if (stored === null) return then(false);
      const { client } = this.#network;
      const details = {
        offset: stored.baseOffset,
        requests: [stored.request],
        atUs: this.#host.nowUs,
      };
      this.#history.acknowledge({ client, ...record, idempotent: false, ...details });
      then(true);
    });
  }
}
