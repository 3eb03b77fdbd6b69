import type {
  CompactOutcome,
  FailedOutcome,
  Outcomes,
  RefreshOutcome,
  RestoreOutcome,
  Succeeded,
  Success,
} from "./outcomes.js";
import { ReplicaError } from "./replica-error.js";

/** Returns the outcome of a call even if the call has failed. Errors without an outcome are thrown. */
export const outcomeOf = <Result extends Success>(call: Promise<Result>): Promise<Outcomes[Result["kind"]]> =>
  call.catch((error: unknown) => {
    if (error instanceof ReplicaError && error.outcome) return error.outcome;
    throw error;
  }) as Promise<Outcomes[Result["kind"]]>;

/**
 * Returns the outcome of a restore, a refresh or a compaction that has replaced the database.
 *
 * @throws ReplicaError `would_discard` or `replacement_refused`.
 */
export const expectReplaced = <Outcome extends RestoreOutcome | RefreshOutcome | CompactOutcome>(
  given: Outcome,
): Succeeded<Outcome> => {
  const outcome: RestoreOutcome | RefreshOutcome | CompactOutcome = given;
  switch (outcome.kind) {
    case "refused":
      throw new ReplicaError("replacement_refused", `${outcome.reason} ${outcome.remedy}`, { outcome });
    case "unreadable":
      throw new ReplicaError(
        "would_discard",
        `Nothing was restored, because the current database cannot be read: ${outcome.reason} Pass discardLocalChanges to replace it.`,
        { outcome },
      );
    case "would-discard":
      throw new ReplicaError("would_discard", describeDiscard(outcome), { outcome });
    default:
      return given as Succeeded<Outcome>;
  }
};

const describeDiscard = (outcome: Extract<FailedOutcome, { kind: "would-discard" }>): string => {
  const entries = `${outcome.entries} ${outcome.entries === 1 ? "entry" : "entries"}`;
  if (!("origin" in outcome))
    return `Nothing was restored, because the backup lacks changes to ${entries}. Pass discardLocalChanges to discard those changes.`;
  return outcome.deletions
    ? `Nothing was refreshed, because ${outcome.origin} still has ${entries} that this node has deleted. Pass localDeletions: "keep" or "undo".`
    : `Nothing was refreshed, because ${outcome.origin} lacks changes to ${entries}. Pass discardLocalChanges to discard those changes. A full node can also merge them with keepLocalChanges.`;
};
