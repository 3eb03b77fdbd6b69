import type { Operation, ValueChange } from "@concordat/client/protocol";
import type { Clock, ServerUuid } from "@concordat/replica";
import {
  type ReceivedRequest,
  type ReceivedWrite,
  type RepeatedIncrement,
  type RepeatedIncrements,
  unpackWrite,
} from "../../request/received-request.js";
import { type Counter, keyOfCounter, sumIncrements } from "../../write/counter-increments.js";
import type { PushOutcome } from "../push-outcome.js";
import type { Receipts } from "../receipts/receipts.js";
import {
  closedMarkOf,
  doubtMarkOf,
  findOriginal,
  isDoubtMark,
  type Original,
  originalMarkOf,
  readDoubtEnd,
  readRejectionMarks,
} from "./rejection-marks.js";

/** The maximum number of marks for one client ID. The counters of further rejections are reported instead. */
const OWN_MARKS_MAX = 32;

/** The maximum number of marks in a fork token, which the client sends with every request. */
const FORK_MARKS_MAX = 48;

/** The maximum number of originals that one transaction repeats in one counter. Each may leave a row there. */
const ORIGINALS_MAX = 25;

/**
 * For how long a client's new increments are reported, if any of them may be a retry that the node cannot recognize.
 */
const DOUBT_MICROS = 86_400_000_000;

type Repeat = NonNullable<Extract<ValueChange, { readonly merge: "counter" }>["repeats"]>[number];

/** The increments of a transaction that repeat rejected transactions. */
export interface Repeats {
  readonly repeated: RepeatedIncrements;
  /** The counters that may count a retry twice, because the identity of its original cannot be used. */
  readonly doubts: readonly Counter[];
}

/** What a response must remember about the rejections of its client. */
interface RejectionRecord {
  readonly marks: readonly ServerUuid[];
  /** The counters of the rejected transactions whose retries the node will not recognize. */
  readonly doubts: readonly Counter[];
}

/** What a request's token says about the earlier attempts of its writes. */
interface Attempts {
  /** The last transaction that a node has asked the client to resend, or 0. */
  readonly owed: number;
  /** The last transaction that a node has applied or rejected. */
  readonly settled: number;
  /** Returns whether the client's unanswered transactions may have reached another database. */
  readonly mayBeElsewhere: () => boolean;
}

/**
 * Keeps counters right after the rejection of a transaction that another database may have applied.
 *
 * That database's running totals include the rejected increments, and a later total without them would hide them. Such
 * a rejection therefore **closes** the client's ID. Nodes write only provisional totals under a closed ID, and the
 * first new increment makes the client take a new ID. Every true total of a closed ID thus includes the rejected
 * increments, which also allows a retry to count under that ID.
 *
 * A client tells the node about both with `mayHaveCounted` and `repeats`. For a client that sends neither, the node
 * infers as much as it can.
 */
export class RejectedIncrements {
  readonly #marks: readonly ServerUuid[];
  /** The number from which the transactions of this request are under a closed ID. */
  readonly #closedFrom: number;
  /** The first resend that the client has rejected itself, without marking its increments or showing them to a node. */
  readonly #unseen: number;
  /** Whether neither the tokens nor the writes of the request tell of a rejection. */
  readonly #isOrdinary: boolean;

  constructor(
    private readonly request: ReceivedRequest,
    private readonly receipts: Receipts,
    private readonly attempts: Attempts,
    private readonly clock: Clock,
  ) {
    const own = readRejectionMarks(request.token);
    this.#marks = [...own, ...request.forgottenTokens.flatMap(readRejectionMarks)];
    // A confirmed transaction loses its token only by a rejection, which the client may have made itself.
    const closes = (write: ReceivedWrite): boolean =>
      write.mayHaveCounted ??
      (write.number <= attempts.owed && !write.token && unpackWrite(write).operations.length === 0);
    const wasClosed = own.length > 0 && own.includes(closedMarkOf(receipts.by));
    this.#closedFrom = wasClosed ? 0 : (request.writes.find(closes)?.number ?? Number.POSITIVE_INFINITY);
    this.#isOrdinary = this.#marks.length === 0 && this.#closedFrom === Number.POSITIVE_INFINITY;
    const isUnseen = (write: ReceivedWrite): boolean =>
      write.mayHaveCounted === undefined && write.number > attempts.settled && closes(write) && !write.withdrawn;
    const unseen = this.#isOrdinary ? undefined : request.writes.find(isUnseen);
    this.#unseen = unseen?.number ?? Number.POSITIVE_INFINITY;
  }

  /** Returns whether the client's ID is closed when the transaction with this number is applied. */
  isClosedAt(number: number): boolean {
    return number >= this.#closedFrom;
  }

  /** Finds the increments of the transaction `number` that repeat rejected transactions. */
  findRepeats(number: number, operations: readonly Operation[]): Repeats {
    const repeated = new Map<string, RepeatedIncrement[]>();
    const doubts = new Map<string, Counter>();
    for (const { changes, uuid } of operations)
      for (const [attribute, change] of Object.entries(changes))
        for (const repeat of (change.merge === "counter" && change.repeats) || []) {
          const key = keyOfCounter({ uuid, attribute });
          const [original, known = []] = [this.#findClosed(repeat, number), repeated.get(key)];
          if (original && known.length < ORIGINALS_MAX)
            repeated.set(key, withIncrement(known, original, repeat.increment));
          else doubts.set(key, { uuid, attribute });
        }
    if (this.#isOrdinary) return { repeated, doubts: [...doubts.values()] };
    const inferred = findOriginal(this.#marks, operations);
    // After an upgrade of the page, `repeats` may name only an earlier retry, which has counted under the original.
    if (inferred && ![...repeated.values()].flat().some((one) => isSameOriginal(one, inferred)))
      for (const { increment, ...counter } of sumIncrements(operations))
        if (inferred.isAmended) doubts.set(keyOfCounter(counter), counter);
        else repeated.set(keyOfCounter(counter), [{ by: inferred.by, number: inferred.number, increment }]);
    if (!inferred && this.#mayRetryUnseen(number))
      for (const { attribute, uuid } of sumIncrements(operations))
        doubts.set(keyOfCounter({ uuid, attribute }), { uuid, attribute });
    return { repeated, doubts: [...doubts.values()] };
  }

  /**
   * Returns the marks for the response's token, and the counters that the node must report.
   *
   * @param hasGap whether the node may lack earlier transactions of the client. A gap closes the ID too, when it ends.
   */
  record(outcome: PushOutcome, hasGap: boolean): RejectionRecord {
    const { fork, last } = outcome;
    const { by } = this.receipts;
    const unmarked = this.#findUnmarked(outcome);
    const isClosed = this.isClosedAt(last) || unmarked.length > 0 || (hasGap && fork !== undefined);
    if (this.#isOrdinary && !isClosed) return { marks: [], doubts: [] };
    // The first token of a new ID is the fork token, whose marks the client keeps anyway.
    const earlier = this.#closedFrom === 0 ? readRejectionMarks(this.request.token) : [];
    const marks = new Set(isClosed ? [closedMarkOf(by), ...earlier] : []);
    const doubts: Counter[] = [];
    for (const { confirmedAs, ...write } of unmarked) {
      const { operations } = unpackWrite(write);
      const counters = sumIncrements(operations);
      if (counters.length === 0 || findOriginal(this.#marks, operations)) continue;
      const original = confirmedAs
        ? { by: this.receipts.ofClient(confirmedAs.client).by, number: confirmedAs.number }
        : { by, number: write.number };
      const mark = marks.size < OWN_MARKS_MAX ? originalMarkOf(original, operations) : undefined;
      if (mark) marks.add(mark);
      else doubts.push(...counters);
    }
    // A client keeps only its latest fork token, and may still list the rejections of earlier IDs.
    const all = [...new Set([...marks, ...(fork ? this.#marks : [])])];
    const endMicros = this.#unseen <= last ? this.clock.wallMicros() + DOUBT_MICROS : readDoubtEnd(all);
    const doubt = endMicros > 0 ? [doubtMarkOf(endMicros)] : [];
    return { marks: [...doubt, ...all.filter((mark) => !isDoubtMark(mark))].slice(0, FORK_MARKS_MAX), doubts };
  }

  /** Returns whether a transaction is new, and follows a recent rejection whose operations the node has not seen. */
  #mayRetryUnseen(number: number): boolean {
    if (number <= this.attempts.owed) return false;
    return number > this.#unseen || (this.#marks.length > 0 && readDoubtEnd(this.#marks) > this.clock.wallMicros());
  }

  /** Returns the request's rejected transactions that may exist elsewhere, if their retries will lack `repeats`. */
  #findUnmarked({ last, rejected }: PushOutcome): ReceivedWrite[] {
    const { mayBeElsewhere, owed } = this.attempts;
    return this.request.writes.flatMap((write) => {
      const { isRetry, mayHaveCounted, number, token, withdrawn } = write;
      const isRejected = number <= last ? withdrawn !== undefined : rejected !== undefined && number === last + 1;
      if (!isRejected || mayHaveCounted !== undefined) return [];
      const isInDoubt = token !== undefined || number <= owed || (isRetry && mayBeElsewhere());
      return isInDoubt ? { ...write, operations: withdrawn?.operations ?? write.operations } : [];
    });
  }

  /**
   * Returns the original that the transaction `retry` names, if its ID is closed. A node of an earlier version leaves
   * the ID open, so a later total may lack the original, and would hide the retry too.
   */
  #findClosed({ client, number }: Repeat, retry: number): Original | undefined {
    if (client === undefined || number === undefined) return undefined;
    const { by } = this.receipts.ofClient(client);
    const isClosed = by === this.receipts.by ? this.isClosedAt(retry) : this.#marks.includes(closedMarkOf(by));
    return isClosed ? { by, number } : undefined;
  }
}

const isSameOriginal = (one: Original, other: Original): boolean => one.by === other.by && one.number === other.number;

/** Adds an increment to the amount that repeats `original`, because several operations may change one counter. */
const withIncrement = (
  known: readonly RepeatedIncrement[],
  original: Original,
  increment: number,
): RepeatedIncrement[] => {
  const same = known.find((one) => isSameOriginal(one, original));
  return [...known.filter((one) => one !== same), { ...original, increment: (same?.increment ?? 0) + increment }];
};
