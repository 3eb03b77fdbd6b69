import type { Operation } from "@concordat/client/protocol";
import type { ClientCount, Transaction } from "@concordat/replica";
import { addProvisional, includesStep, markProvisional } from "@concordat/replica/internal";
import { clientCountOf } from "@concordat/replica/sync";
import type { RepeatedIncrement, UnpackedWrite } from "../request/received-request.js";
import { type Counter, keyOfCounter } from "./counter-increments.js";
import { Rejection } from "./rejection.js";
import { firstStepOf, nextTotal, type Unknowns } from "./running-total.js";

/**
 * By how much the parts of an increment may exceed the increment itself. Huge parts that cancel each other would leave
 * the counter's value unchanged, but would make its sum inexact for every user.
 */
export const EXCESS_MAX = 2 ** 40;

/** One operation of a client's transaction. */
interface CounterContext extends Unknowns {
  readonly transaction: Transaction;
  /** The client ID under which counters store this client's running totals. */
  readonly by: string;
  readonly write: UnpackedWrite;
  /** The index of the operation in `write`. */
  readonly at: number;
}

/** Returns the running total that counts the increment of one operation under the client's own ID. */
export const countIncrement = async (context: CounterContext, { attribute, uuid }: Counter): Promise<ClientCount> => {
  const { at, by, transaction, write } = context;
  const known = await clientCountOf(transaction, uuid, attribute, by);
  const next: ClientCount = { by, ...nextTotal(known, { write, at, attribute }, context) };
  if (next.step < firstStepOf(write)) await markProvisional(transaction, uuid, attribute, next);
  return next;
};

/**
 * Returns whether `countInParts` must change a counter, after the rest of the operation has been written. That is the
 * case in a retry. After a rejection, it is also the case for a new entry, which another database may already have.
 */
export const isCountedInParts = ({ at, hasRejected, write }: CounterContext, counter: Counter): boolean =>
  write.repeated?.has(keyOfCounter(counter)) || (hasRejected && write.operations[at]?.op === "create");

/**
 * Applies all of a transaction's increments of one counter, together with the last of them. Each repeated increment
 * becomes a provisional total of its original transaction, so the original replaces it. Only the rest is new.
 *
 * @returns the repeated increments that the counter had lacked.
 */
export const countInParts = async (
  context: CounterContext,
  counter: Counter,
  writeCount: (count: ClientCount) => Promise<void>,
): Promise<readonly RepeatedIncrement[]> => {
  const { at, transaction, write } = context;
  const { attribute, uuid } = counter;
  const changes = write.operations.map((one) => (one.uuid === uuid ? one.changes[attribute] : undefined));
  if (changes.findLastIndex((change) => change?.merge === "counter") !== at) return [];
  const whole = changes.reduce((sum, change) => (change?.merge === "counter" ? sum + change.increment : sum), 0);
  const repeated = write.repeated?.get(keyOfCounter(counter)) ?? [];
  const magnitude = repeated.reduce((sum, { increment }) => sum + Math.abs(increment), 0);
  if (!Number.isSafeInteger(magnitude) || magnitude - Math.abs(whole) > EXCESS_MAX)
    throw new Rejection("invalid_change", uuid, { stored: attribute });
  const parts = repeated.map((original) => ({ ...original, step: firstStepOf(original) - 1 }));
  const added = parts.length > 0 ? await addProvisional(transaction, uuid, attribute, parts) : [];
  const rest = repeated.reduce((sum, { increment }) => sum - increment, whole);
  if (rest === 0) return added;
  const operation: Operation = {
    ...(write.operations[at] as Operation),
    op: "modify",
    changes: { [attribute]: { merge: "counter", increment: rest } },
  };
  await writeCount(await countIncrement({ ...context, at: 0, write: { ...write, operations: [operation] } }, counter));
  return added;
};

/** Returns whether a counter includes a transaction of a closed client ID, either from its original or from a retry. */
export const includesOriginal = (
  transaction: Transaction,
  { attribute, uuid }: Counter,
  original: Pick<RepeatedIncrement, "by" | "number">,
): Promise<boolean> => includesStep(transaction, uuid, attribute, { by: original.by, step: firstStepOf(original) - 1 });
