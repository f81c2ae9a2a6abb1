import type { CausedEvent, Delivery, RequestRecord } from "../../sim/index.ts";
import { describeHit } from "../../sim/client/requests/faultText.ts";
import { errorName } from "../../wire/index.ts";
import { clientName } from "../cluster/eventContext.ts";
import { flightView, messageNoun } from "../cluster/flightView.ts";
import type { RichText } from "../model/text.ts";
import { errorReason } from "../narration/errorReason.ts";
import { asSentence, entryNoun, nodeName, nodeNoun, say, seconds } from "../narration/richText.ts";
import { type Answer, duration, forgotten, Ladder, paragraph, untraced } from "./answer.ts";
import { committedEntry, drawCommit, drawUncommitted } from "./entry.ts";
import { type Exchange, findExchange, type Handling } from "./exchange.ts";
import { isAbout } from "./fetch.ts";
import { findLoss } from "./loss.ts";
import type { Appended, EventOf, Past } from "./past.ts";
import { ProducedRecord } from "./record.ts";

/** Explains why a request is still waiting, or why it ended as it did. */
export function explainRequest(past: Past, request: RequestRecord): Answer {
  const { id, facts, outcome, sentAtUs } = request;
  const sent = past.last("requestSent", ({ event }) => event.request === id);
  if (sent === null || !past.keeps("records", sentAtUs))
    return forgotten(`What became of request ${id}?`);
  const exchange = findExchange(past, request, sent);
  const { message, response } = exchange;
  const ladder = new Ladder(past);
  const [client, n] = [clientName(request.client), nodeNoun(request.node)];
  const record =
    facts.kind === "produce" ? new ProducedRecord(ladder, past, exchange, facts) : null;
  const handling = record ?? otherRequest(ladder, exchange);
  const noun =
    exchange.isSent && message !== null ? `the ${messageNoun(message.flight)}` : "the request";
  const name = record?.name ?? noun;
  const actor = record?.sender ?? "The client";
  const retry = drawEarlierAttempt(ladder, past, request);
  ladder.event(sent, say`${actor} sent ${name} to ${n}.`, record?.promise ?? [], {
    lane: client,
    isMinor: true,
  });
  ladder.message(message, exchange.isSent ? record?.arrow : undefined);
  const ended = past.last("requestEnded", ({ event }) => event.request === id);
  if (record !== null && outcome.kind === "sent" && ended !== null) {
    return record.explainUnacknowledged(() => unanswered(ladder, past, exchange, handling));
  }
  ladder.span(
    "waiting",
    client,
    sentAtUs,
    ended?.atUs ?? past.atUs,
    `waits ${duration((ended?.atUs ?? past.atUs) - sentAtUs)}`,
  );
  if (ended === null) {
    return ladder.finish(
      "waiting",
      `Why is ${name} still waiting?`,
      paragraph(unanswered(ladder, past, exchange, handling), retry),
    );
  }
  const last = { lane: client, kind: "response" } as const;
  const operation = past.world.history.operations[request.operation - 1];
  const hasGivenUp =
    operation?.state === "gaveUp" && (operation.endedAtUs ?? Infinity) <= past.atUs;
  const isRetrying = operation !== undefined && (operation.endedAtUs ?? Infinity) > past.atUs;
  const next = hasGivenUp ? say`${actor} has given up.` : isRetrying && say`${actor} keeps trying.`;
  if (outcome.kind !== "answered") {
    const isTimeout = outcome.kind === "unanswered" && outcome.reason === "timedOut";
    const isRefused = outcome.kind === "unanswered" && outcome.reason === "refused";
    const isAbandoned =
      !isTimeout &&
      !isRefused &&
      past.world.history.requests.some(
        (one) =>
          one.client === request.client &&
          one.node === request.node &&
          one.endedAtUs === ended.atUs &&
          one.outcome.kind === "unanswered" &&
          one.outcome.reason === "timedOut",
      );
    const cause = paragraph(
      (isTimeout || isAbandoned) && say`This was the state at the timeout:`,
      unanswered(ladder, past.before(ended), exchange, handling),
    );
    const end = isTimeout
      ? say`${actor} timed out after ${duration(ended.atUs - sentAtUs)}.`
      : isAbandoned
        ? say`${actor} closed the connection when another request on it timed out.`
        : say`The connection to ${n} was ${isRefused ? "refused" : "closed"}.`;
    ladder.event(ended, end, say`It got no response.`, {
      ...last,
      kind: isTimeout ? "timeout" : "response",
      tone: "bad",
    });
    return ladder.finish(
      "unanswered",
      `Why did ${name} get no response?`,
      paragraph(
        cause,
        end,
        !isTimeout && !isRefused && drawClosing(ladder, past, ended, exchange),
        next,
      ),
    );
  }
  const error = outcome.errorCode === 0 ? null : errorName(outcome.errorCode);
  ladder.message(response);
  const { hit } = exchange;
  const isInjected = hit?.event.spec.effect === "error" && hit.event.spec.error === error;
  const cause = isInjected
    ? drawHit(ladder, hit)
    : handling.responded(past.at(response?.flight.sentAtUs ?? ended.atUs), error);
  if (error !== null) {
    const reason = isInjected ? [] : say`${asSentence(outcome.errorMessage ?? errorReason(error))}`;
    ladder.event(ended, say`${actor} received ${error}.`, [], { ...last, tone: "bad" });
    const title =
      error === "REQUEST_TIMED_OUT" ? `Why did ${name} time out?` : `Why was ${name} rejected?`;
    return ladder.finish(
      "rejected",
      title,
      paragraph(say`${n} responded with ${error}.`, cause.length > 0 ? cause : reason, next),
    );
  }
  const delay = hit !== null && drawHit(ladder, hit);
  if (record !== null) return record.explainAcknowledged(ended, paragraph(cause, delay, retry));
  ladder.event(ended, say`${actor} received the response.`, [], { ...last, tone: "ok" });
  const answer = paragraph(
    cause,
    say`${n} responded without an error at ${seconds(response?.flight.sentAtUs ?? ended.atUs)}.`,
    delay,
    retry,
  );
  return ladder.finish("acknowledged", `Why did ${name} succeed?`, answer);
}

/** Follows a Produce request; null for any other request, and for one that is no longer kept. */
export function recordOf(
  past: Past,
  request: RequestRecord,
  ladder = new Ladder(past),
): ProducedRecord | null {
  const sent = past.last("requestSent", ({ event }) => event.request === request.id);
  return sent === null || request.facts.kind !== "produce"
    ? null
    : new ProducedRecord(ladder, past, findExchange(past, request, sent), request.facts);
}

/** Explains a broker's decision on a record, whether or not the response reaches the client. */
export function explainResponse(
  now: Past,
  one: EventOf<"produceDecided" | "produceAnswered" | "duplicateFound">,
): Answer {
  const { node, event, atUs } = one;
  const [ladder, past] = [new Ladder(now), now.at(atUs)];
  const error =
    event.kind === "duplicateFound" || event.errorCode === 0 ? null : errorName(event.errorCode);
  const verb =
    error !== null ? "reject" : event.kind === "duplicateFound" ? "already have" : "acknowledge";
  const title = (name: string): string => `Why did ${nodeName(node)} ${verb} ${name}?`;
  const request = now.world.history.requests
    .filter(
      ({ facts, ...sent }) =>
        sent.node === node &&
        sent.sentAtUs <= atUs &&
        facts.kind === "produce" &&
        isAbout(facts, event),
    )
    .slice(-CANDIDATES_MAX)
    .findLast((sent) => recordOf(past, sent)?.isDecidedBy(one));
  const record = request && recordOf(past, request, ladder);
  if (!record) return untraced(now, title("the record"));
  if (request.outcome.kind === "sent") return explainRequest(past, request);
  const cause = record.responded(past, error);
  const loss = error === null ? record.explainLoss() : null;
  return (
    loss ??
    ladder.finish(
      error === null ? "acknowledged" : "rejected",
      title(record.name),
      cause.length > 0 ? cause : say`${asSentence(errorReason(error ?? ""))}`,
    )
  );
}

/** Limits the search for an event's request, because each candidate costs a pass over the history. */
const CANDIDATES_MAX = 20;

/** Null unless this request stored a record that an earlier attempt had stored too. */
export function explainDuplicate(past: Past, request: RequestRecord): Answer | null {
  const record = recordOf(past, request);
  const second = record?.stored;
  if (!record || !second || request.operation === 0) return null;
  for (const earlier of past.world.history.requests
    .filter((one) => one.operation === request.operation && one.id < request.id)
    .toReversed()) {
    const first = recordOf(past, earlier)?.stored;
    if (
      !first ||
      first.event.baseOffset === second.event.baseOffset ||
      findLoss(past, first) !== null
    )
      continue;
    const ladder = new Ladder(past);
    const stored = ({ node, event }: Appended): RichText =>
      say`${nodeNoun(node)} appended ${record.name} at offset ${event.baseOffset}`;
    for (const one of [first, second]) {
      ladder.event(
        one,
        say`${stored(one)}.`,
        one === first ? record.promise : say`Nothing marked the request as a retry.`,
      );
      ladder.message(one.turn.message);
    }
    const hit = past.last("requestFaultHit", ({ turn }) => turn === first.turn);
    const crash = past.faults.onNode(
      earlier.node,
      ["down"],
      first.atUs,
      earlier.endedAtUs ?? first.atUs,
    );
    drawEarlierAttempt(ladder, past, request);
    return ladder.finish(
      "duplicated",
      `Why was ${record.name} stored twice?`,
      paragraph(
        say`${stored(first)}.`,
        hit && drawHit(ladder, hit),
        ladder.blamed(say`The producer got no acknowledgment`, crash),
        say`It sent the record again, and ${stored(second)}. The producer is not idempotent, so no sequence number identified the retry.`,
      ),
    );
  }
  return null;
}

/** Draws and describes where a request without a response had got to by the end of `past`. */
function unanswered(ladder: Ladder, past: Past, exchange: Exchange, handling: Handling): RichText {
  const { request, message, isSent, response, hit } = exchange;
  const { faults, atUs } = past;
  const n = nodeNoun(request.node);
  const travel = (one: Delivery, subject: RichText, goal: RichText): RichText => {
    const fault = faults.of(one, atUs);
    const isLost = past.isLost(one);
    const isMoving = fault === null && one.flight.arrivesAtUs > atUs;
    const state = say`${subject} ${isLost ? "never reached" : isMoving ? "is on its way to" : "has not been read by"} ${goal}`;
    const muted =
      !isLost &&
      !isMoving &&
      fault === null &&
      past.last(
        "clientMuted",
        ({ node, event }) => node === one.flight.to.id && event.clientId === one.flight.from.name,
      );
    if (muted)
      return say`${state}, which has muted the connection until its ${muted.event.waitsFor === "disk" ? "disk catches up" : "earlier requests complete"}.`;
    ladder.message(one);
    return ladder.blamed(state, fault);
  };
  if (message === null) return say`The client has not connected to ${n}.`;
  if (!past.isHandled(message))
    return travel(message, say`${isSent ? "The request" : "The client's handshake"}`, [n]);
  if (response !== null && response.flight.sentAtUs <= atUs && !past.isHandled(response)) {
    const view = flightView(response.flight);
    const cause =
      isSent &&
      (view.refused
        ? say`${n} has responded with an error.`
        : handling.responded(past.at(view.sentAtUs), null));
    return paragraph(
      cause,
      travel(response, say`${n}'s response${isSent ? "" : " to the handshake"}`, say`the client`),
    );
  }
  const crash = faults.onNode(request.node, ["down"], message.handledIn.atUs, atUs);
  if (crash !== null)
    return ladder.blamed(say`${n} had received the request but did not respond`, crash);
  if (hit !== null && hit.event.spec.effect !== "isolateBroker") return drawHit(ladder, hit);
  const pause = faults.onNode(request.node, ["paused"], atUs);
  if (pause === null)
    return isSent ? handling.waiting(past) : say`The client is still connecting to ${n}.`;
  return ladder.blamed(say`${n} has received the request but cannot respond`, pause);
}

/** Draws and describes why a connection was closed, unless the request's own way already shows that. */
function drawClosing(
  ladder: Ladder,
  past: Past,
  { turn }: CausedEvent,
  { request, message }: Exchange,
): RichText | null {
  const [n, closing] = [nodeNoun(request.node), turn.message?.sentIn];
  if (closing === undefined || message === null) return null;
  const disconnect = past.faults.startedOn(
    request.node,
    "disconnect",
    (one) => one.turn === closing,
  );
  if (disconnect !== null) return ladder.blamed(say`No response could arrive`, disconnect);
  const crash = past.faults.onNode(request.node, ["down"], closing.atUs);
  if (crash !== null)
    return past.isHandled(message) || past.isLost(message)
      ? null
      : ladder.blamed(say`${n} had gone down`, crash);
  const rejection = past.last(
    "produceDecided",
    ({ turn: own, event }) => own === closing && event.errorCode !== 0,
  );
  const sent =
    rejection &&
    past.world.history.requests
      .filter(
        (one) => one.node === request.node && one.outcome.kind === "sent" && one.id < request.id,
      )
      .slice(-CANDIDATES_MAX);
  const isSilent = sent?.some((one) => recordOf(past, one)?.isDecidedBy(rejection!));
  return !isSilent
    ? null
    : say`${n} had rejected a record with acks=0, which a broker reports by closing the connection.`;
}

function drawHit(ladder: Ladder, hit: EventOf<"requestFaultHit">): RichText {
  const text = say`${describeHit(hit.event)}`;
  ladder.event(hit, text, say`The fault was injected between the client and the broker.`, {
    kind: "fault",
    tone: "bad",
  });
  return text;
}

/** Adds the previous attempt of a retried request as one step, with its own question. */
function drawEarlierAttempt(ladder: Ladder, past: Past, request: RequestRecord): RichText {
  const { id, operation, attempt, facts } = request;
  const earlier = past.world.history.requests.findLast(
    (one) => one.id < id && one.operation === operation && one.facts.kind === facts.kind,
  );
  const ended = past.last("requestEnded", ({ event }) => event.request === earlier?.id);
  if (operation === 0 || facts.kind === "fetch" || earlier === undefined || ended === null)
    return [];
  const { outcome } = earlier;
  const failure =
    outcome.kind === "answered" ? `failed with ${errorName(outcome.errorCode)}` : "got no response";
  const question = { ref: `request:${earlier.id}`, atUs: ended.atUs };
  const options = {
    lane: clientName(request.client),
    tone: "warn",
    question,
    isMinor: true,
  } as const;
  ladder.event(
    ended,
    say`Attempt ${earlier.attempt} ${failure}.`,
    say`It went to ${nodeNoun(earlier.node)}.`,
    options,
  );
  return say`This is attempt ${attempt}.`;
}

/** A request other than Produce waits, if at all, for an entry of the metadata log. */
function otherRequest(ladder: Ladder, { request, caused }: Exchange): Handling {
  const n = nodeNoun(request.node);
  const isCommitted = (past: Past, index: number): boolean =>
    committedEntry(past, index) === past.first("entryProposed", caused);
  const drawProposal = (past: Past): number | null => {
    const proposal = past.first("entryProposed", caused);
    if (proposal === null) return null;
    const { index, term } = proposal.event;
    const question = isCommitted(past, index)
      ? null
      : { ref: `entry:${index}:${term}`, atUs: past.atUs };
    ladder.event(
      proposal,
      say`${n} appended ${entryNoun(index)}.`,
      say`The change takes effect when it is committed.`,
      { question },
    );
    return index;
  };
  return {
    waiting(past) {
      const index = drawProposal(past);
      if (index === null || isCommitted(past, index))
        return say`${n} has received the request and has not responded yet.`;
      return say`The change takes effect only when its entry is committed. ${drawUncommitted(ladder, past, past.first("entryProposed", caused)!)}`;
    },
    responded(past, error) {
      const index = drawProposal(past);
      if (index === null) return [];
      if (!isCommitted(past, index))
        return say`It had appended the change as ${entryNoun(index)}, but could not commit it.`;
      drawCommit(ladder, past, index, say`A majority had it on disk.`);
      return error === null ? say`The change was committed as ${entryNoun(index)}.` : [];
    },
  };
}
