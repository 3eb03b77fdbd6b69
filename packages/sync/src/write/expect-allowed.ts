import { ReplicaError } from "@concordat/replica";
import type { EntryEffect } from "@concordat/replica/sync";
import type { ConditionContext } from "./preconditions.js";
import { CheckFailure, Rejection } from "./rejection.js";

/** The reason from `allows` is stored on the device and shown to the user, so it is cut to this length. */
const REASON_LENGTH_MAX = 200;

/**
 * Checks the effect of a write with the application's `allows`.
 *
 * @throws Rejection, CheckFailure
 */
export const expectAllowed = async (
  { rights, transaction }: ConditionContext,
  { before, after }: EntryEffect,
): Promise<void> => {
  const verdict = await rights.allows(before, after, transaction).catch((cause: unknown) => {
    // The callback may read the database, whose failures say nothing about the transaction.
    const isOfDatabase =
      cause instanceof ReplicaError ? cause.code !== "invalid_argument" : Object(cause).name === "StorageError";
    throw isOfDatabase ? cause : new CheckFailure("The allows callback has failed.", { cause });
  });
  if (verdict === true) return;
  const { reason } = Object(verdict);
  const explanation = typeof reason === "string" ? reason.slice(0, REASON_LENGTH_MAX) : undefined;
  throw new Rejection("not_allowed", undefined, undefined, explanation);
};

/** Returns whether `allows` accepts an effect that a client only claims. A callback that throws does not accept it. */
export const isClaimAllowed = async (context: ConditionContext, claimed: EntryEffect): Promise<boolean> => {
  try {
    await expectAllowed(context, claimed);
    return true;
  } catch (error) {
    if (error instanceof Rejection || error instanceof CheckFailure) return false;
    throw error;
  }
};
