import type { ComparisonOutcome } from "./comparison.js";
import type { PurgeOutcome } from "./maintenance.js";
import type {
  CompactOutcome,
  FailedOutcome,
  Outcomes,
  RefreshOutcome,
  RestoreOutcome,
  Succeeded,
  Success,
} from "./outcomes.js";
import type { PullOutcome } from "./pull-outcome.js";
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

/** @throws ReplicaError `not_pulled`. */
export const expectPulled = (outcome: PullOutcome, origin: string): Succeeded<PullOutcome> => {
  if (outcome.kind === "up-to-date" || outcome.kind === "applied") return outcome;
  throw new ReplicaError("not_pulled", `The pull from ${origin} failed, because ${PULL_FAILURES[outcome.kind]}`, {
    outcome,
  });
};

const PULL_FAILURES = {
  "domain-mismatch": "that partner belongs to another domain. Call refresh to adopt its database.",
  "refresh-required": "this replica lacks changes that the partner can no longer send. Call refresh.",
  unwilling: "the partner declined to supply its changes. See outcome.reason, and pull again later.",
  forked: "this database was rolled back or copied. Check status(), and pull again.",
  superseded: "another pull, a purge or a replacement of the database came first. Pull again.",
};

/** @throws ReplicaError `not_purged`. */
export const expectPurged = (outcome: PurgeOutcome): Succeeded<PurgeOutcome> => {
  if (outcome.kind === "purged") return outcome;
  const message =
    "No tombstones were purged, because no partner has reported its clock yet. Try again after this node has reached a partner.";
  throw new ReplicaError("not_purged", message, { outcome });
};

/** @throws ReplicaError `not_compared`. */
export const expectCompared = (outcome: ComparisonOutcome): Succeeded<ComparisonOutcome> => {
  if (outcome.kind === "compared") return outcome;
  const reason =
    outcome.kind === "unsupported"
      ? `runs ${outcome.software}, which cannot compare. Upgrade that node.`
      : "belongs to another domain. Compare with a node of the same cluster.";
  throw new ReplicaError("not_compared", `Nothing was compared, because ${outcome.origin} ${reason}`, { outcome });
};

const describeDiscard = (outcome: Extract<FailedOutcome, { kind: "would-discard" }>): string => {
  const entries = `${outcome.entries} ${outcome.entries === 1 ? "entry" : "entries"}`;
  if (!("origin" in outcome))
    return `Nothing was restored, because the backup lacks changes to ${entries}. Pass discardLocalChanges to discard those changes.`;
  return outcome.deletions
    ? `Nothing was refreshed, because ${outcome.origin} still has ${entries} that this node has deleted. Pass localDeletions: "keep" or "undo".`
    : `Nothing was refreshed, because ${outcome.origin} lacks changes to ${entries}. Pass discardLocalChanges to discard those changes. A full node can also merge them with keepLocalChanges.`;
};
