import type { Operation, ValueChange } from "@concordat/client/protocol";
import type { EntryKind } from "@concordat/replica/portable";
import { clientCountOf, type EntryEffect, recordAssignments } from "@concordat/replica/sync";
import type { RepeatedIncrement } from "../request/received-request.js";
import { type AddedParts, expectPartsAllowed } from "./allowed-parts.js";
import { EXCESS_MAX } from "./counter-writes.js";
import { writesOf } from "./kind-writes.js";
import type { ConditionContext } from "./preconditions.js";
import { CheckFailure, Rejection } from "./rejection.js";

/*
 * Every node must compute the same running total from a client's transactions, whichever other counts the node has. A
 * node therefore never skips an equal count. It applies the new count in full, and cancels the earlier count.
 */

/**
 * The ID of the running total that cancels equal counts. All users share it, so that two nodes which receive the same
 * counts in opposite orders cancel only one of them. Counters store this ID, so never change it.
 */
const EQUAL_COUNTS = "equal-counts";

/** The amounts that cancel equal counts, by the first change of their counter in a transaction. */
export type Cancellations = ReadonlyMap<ValueChange, number>;

/**
 * Cancels the earlier counts that an operation has just repeated.
 *
 * @returns the added amounts, or `undefined` if the operation repeats no count.
 * @throws Rejection `version_mismatch` if an amount could make its counter's sum inexact.
 */
export const cancelEqualCounts = async (
  { transaction }: ConditionContext,
  { changes, uuid }: Operation,
  kind: EntryKind,
  cancellations: Cancellations,
): Promise<AddedParts | undefined> => {
  const cancelled: [string, RepeatedIncrement[]][] = [];
  for (const [stored, change] of Object.entries(changes)) {
    const [increment, name] = [cancellations.get(change), kind.byStored.get(stored)?.name];
    if (!increment || name === undefined) continue;
    if (Math.abs(increment) > EXCESS_MAX) throw new Rejection("version_mismatch", uuid, { stored });
    const known = await clientCountOf(transaction, uuid, stored, EQUAL_COUNTS);
    const count = { by: EQUAL_COUNTS, step: Math.max(known.step, 0) + 1, total: known.total + increment };
    await writesOf(transaction, kind).modifyExactly(uuid, { [name]: count });
    await recordAssignments(transaction, uuid, stored, [
      { by: EQUAL_COUNTS, number: count.step, increment, isRepeat: true },
    ]);
    // The counters of one entry have different steps, but `allows` must see their cancellations as one change.
    cancelled.push([stored, [{ by: EQUAL_COUNTS, number: 0, increment }]]);
  }
  return cancelled.length > 0 ? new Map(cancelled) : undefined;
};

/**
 * Checks an operation's cancellations and its other parts separately with `allows`. The client chooses the amount of a
 * cancellation, and that amount counts alone if the client replaces its own total on another node.
 *
 * @throws Rejection `version_mismatch` if the user may not change a counter by those amounts in either order.
 */
export const expectCancellationsAllowed = async (
  context: ConditionContext,
  effect: EntryEffect,
  cancelled: AddedParts,
  others: AddedParts | undefined,
): Promise<void> => {
  const parts = new Map(others);
  for (const [stored, added] of cancelled) parts.set(stored, [...added, ...(parts.get(stored) ?? [])]);
  await expectPartsAllowed(context, effect, parts).catch((error: unknown) => {
    if (!(error instanceof Rejection || error instanceof CheckFailure)) throw error;
    const [stored] = cancelled.keys();
    throw new Rejection("version_mismatch", effect.after?.uuid, stored === undefined ? undefined : { stored });
  });
};
