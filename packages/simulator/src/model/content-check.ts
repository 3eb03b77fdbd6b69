import type { ChangeId, Ruv, Value } from "@concordat/crdt";
import type { Conflict, Entry } from "@concordat/replica";
import type { AttributeHistory, Claimed } from "./attribute-history.js";
import { entryExemption, mayBeRestored, mayRepeatWrites } from "./entry-exemption.js";
import { whyNotShown } from "./expected-content.js";
import { withHiddenValues } from "./hidden-values.js";
import {
  type CreationHistory,
  claims,
  effectiveOperations,
  type History,
  isLater,
  kindsWritten,
  nameOfCreation,
  type RecordedChange,
  restoresUndoing,
} from "./history.js";
import { traceOf } from "./traces.js";
import { valueName } from "./value-name.js";
import { whyNotWritten } from "./written-values.js";

/** The recorded history of one UUID, and the changes that the replica has. */
interface Expected {
  readonly uuid: string;
  readonly creations: readonly CreationHistory[];
  /** The creation that the replica returns, which is the earliest live one. */
  readonly first: ChangeId | undefined;
  readonly history: History;
  readonly claimed: Omit<Claimed, "exempt" | "haveSameTrace" | "isListed">;
  /** The conflicts that the replica lists for any entry. */
  readonly conflicts: readonly Conflict[];
}

/**
 * Checks invariants 2, 3 and 4 for one UUID, against the history alone. Every change that `ruv` covers must be visible
 * or overwritten, no deleted entry may be live, and every visible value must come from a recorded write.
 *
 * @param entry The entry that the replica returns for `uuid`, if any.
 */
export const contentProblem = (
  uuid: string,
  entry: Entry | undefined,
  { conflicts, ruv }: { readonly conflicts: readonly Conflict[]; readonly ruv: Ruv },
  history: History,
): string | undefined => {
  const claimed: Expected["claimed"] = {
    isCertain: (change) => (!change.mayBeMissing || change.isWholeIfCovered === true) && claims(ruv, change),
    hasRestamped: ({ restampedAs }) =>
      restampedAs !== undefined && !history.restamps.mayRepeat(uuid) && claims(ruv, { server: restampedAs, ts: 1 }),
    isPurged: ({ server, ts }) => (ruv.get(server)?.purged ?? 0) >= ts,
  };
  const expected = {
    uuid,
    creations: history.creationsOf(uuid),
    first: entry?.createdAt,
    history,
    claimed,
    conflicts,
  };
  const why = entry ? whyNotLive(entry, expected) : whyNotMissing(expected);
  return why && `entry ${uuid} ${why}`;
};

/** Checks only that every value of `entry` comes from a recorded write, whichever changes the replica has. */
export const inventedValueProblem = (entry: Entry, history: History): string | undefined => {
  const { uuid } = entry;
  const never = (): boolean => false;
  const claimed = {
    isCertain: never,
    hasRestamped: never,
    isPurged: never,
  };
  const expected = { uuid, creations: history.creationsOf(uuid), first: undefined, history, claimed, conflicts: [] };
  const why = whyNotAttributes(entry, expected, true);
  return why && `entry ${uuid} ${why}`;
};

const livenessOf = (of: CreationHistory, { claimed, first }: Expected): AttributeHistory["liveness"] => {
  const { creates, creation, deletes } = of;
  const isDue = (change: RecordedChange): boolean => claimed.isCertain(change) || claimed.hasRestamped(change);
  if (deletes.some((one) => isDue(one) && restoresUndoing(one, of).length === 0)) return "deleted";
  if (deletes.length === 0 && creates.some(isDue)) return "live";
  if (first === undefined || isLater(creation, first)) return "uncertain";
  return isLater(first, creation) ? "deleted" : "live";
};

const whyNotMissing = (expected: Expected): string | undefined => {
  const { creations, history, uuid } = expected;
  if (creations.some((one) => isRestoreLost(one, expected)))
    return "is missing without a conflict, although the version vector covers a restore of each deletion";
  if (!creations.some((one) => livenessOf(one, expected) === "live")) return undefined;
  const exemption = entryExemption(history, uuid, creations);
  const mayBeDeleted = history.rewrites.reverted.has(uuid) || creations.some(({ deletes }) => deletes.length > 0);
  if (exemption && mayBeDeleted && history.exemptions.grant(exemption, uuid)) return undefined;
  return "is missing, although the version vector covers its creation and nobody deleted it";
};

/** After an outage beyond the purge, a node may delete a restored entry again, but must then list the restore. */
const isRestoreLost = (of: CreationHistory, { claimed, conflicts, creations, history, uuid }: Expected): boolean =>
  of.restores.length > 0 &&
  of.deletes.every((one) => claimed.isCertain(one) && restoresUndoing(one, of).some(claimed.isCertain)) &&
  !conflicts.some((one) => one.kind === "deletion" && one.uuid === uuid) &&
  !history.rewrites.confirmedDeletions.has(uuid) &&
  entryExemption(history, uuid, creations) === undefined;

const whyNotLive = (entry: Entry, expected: Expected): string | undefined => {
  const { creations, history, uuid } = expected;
  const creation = nameOfCreation({ uuid: entry.uuid, ...entry.createdAt });
  const isRecorded = history.creations.has(creation);
  const exemption =
    entryExemption(history, uuid, creations) ?? (isRecorded ? undefined : entryExemption(history, uuid, []));
  if (exemption && history.exemptions.grant(exemption, uuid)) return whyNotAttributes(entry, expected, true);
  if (!isRecorded) return `is live, but the history has no creation ${creation}`;
  if (creations.every((one) => livenessOf(one, expected) === "deleted"))
    return "is live, although the version vector covers its deletion";
  if (mayBeRestored(history, uuid, creations)) return whyNotAttributes(entry, expected, true);
  return whyNotAttributes(entry, expected, false) ?? whyNotModifiedAt(entry, expected);
};

const whyNotAttributes = (entry: Entry, expected: Expected, isEntryExempt: boolean): string | undefined => {
  const values = withHiddenValues(entry);
  const written = expected.creations.flatMap(({ attributes }) => [...attributes.keys()]);
  for (const name of new Set([...written, ...Object.keys(values)])) {
    const why = whyNotAttribute(name, values[name], expected, isEntryExempt);
    if (why) return `attribute ${name} ${why}`;
  }
  return undefined;
};

const whyNotAttribute = (
  name: string,
  shown: Value | undefined,
  expected: Expected,
  isEntryExempt: boolean,
): string | undefined => {
  const { creations, history, uuid } = expected;
  const { exemptions, rewrites } = history;
  const claimed: Claimed = {
    ...expected.claimed,
    haveSameTrace: (type, one, other) => traceOf(uuid, name, type, one) === traceOf(uuid, name, type, other),
    isListed: (part) => expected.conflicts.some((one) => one.uuid === uuid && concerns(one, name, part)),
    exempt: (exemption) => exemptions.grant(exemption, `${uuid} ${name}`),
  };
  // An entry that no writer has created is a copy of some other entry.
  const sources = creations.some(({ creates }) => creates.length > 0) ? creations : [...history.creations.values()];
  const histories = sources.map((one) => ({
    ...one,
    operations: one.attributes.get(name) ?? [],
    liveness: livenessOf(one, expected),
  }));
  const operations = histories.flatMap((one) => one.operations);
  const mayRepeat = (): boolean => mayRepeatWrites(history, uuid);
  if (isEntryExempt || (rewrites.hasAttribute(uuid, name) && claimed.exempt("rewritten-attribute"))) {
    const why = whyNotWritten(shown, operations, claimed, mayRepeat);
    // If a register has become a counter, a revert subtracts the difference that the assignment made.
    const isSubtracted = rewrites.revertedCounters.has(`${uuid} ${name}`) && kindsWritten(operations).has("register");
    return why && typeof shown === "number" && isSubtracted && claimed.exempt("mixed-merge-types") ? undefined : why;
  }
  const why = whyNotShown(shown, histories, claimed);
  // Healing splits the forked node's counter totals, and may replicate a creation again under a new server UUID.
  const isForked = operations.some(({ change }) => history.isForked(change));
  const dependsOnHealing = kindsWritten(operations).has("counter") ? isForked : creations.length > 1;
  return why && dependsOnHealing && mayRepeat() ? whyNotWritten(shown, operations, claimed, mayRepeat) : why;
};

/** Returns whether a conflict lists a value that has lost in a register, or in the set element or map key `part`. */
const concerns = ({ attribute, key, kind, losers }: Conflict, name: string, part: Value | undefined): boolean =>
  kind === "overwrite" &&
  attribute === name &&
  losers.some(
    ({ value }) => value !== undefined && (part === undefined || valueName(key ?? value) === valueName(part)),
  );

/**
 * Checks that `modifiedAt` is no earlier than any write that the replica must have, even if the write was a removal.
 */
const whyNotModifiedAt = ({ modifiedAt }: Entry, expected: Expected): string | undefined => {
  const { claimed, creations, uuid } = expected;
  const later = creations
    .filter((one) => livenessOf(one, expected) === "live")
    .flatMap(({ attributes }) => [...attributes.values()].flat())
    .filter(({ change }) => change.ts > modifiedAt.ts && claimed.isCertain(change))
    .find(({ change }) => effectiveOperations(change).some(({ creation }) => creation.uuid === uuid));
  if (later === undefined) return undefined;
  return `has the modification time ${modifiedAt.ts}, but was modified at ${later.change.ts}`;
};

/**
 * Describes the changes to the entries that `problem` mentions, in the order in which the writes completed.
 */
export const historyOf = (problem: string, history: History): string[] =>
  history.changes
    .filter(({ operations }) => operations.some(({ creation }) => problem.includes(creation.uuid)))
    .map(({ ts, server, node, status, mayBeMissing, operations }) => {
      const what = operations.map(
        ({ creation, ...operation }) => `${JSON.stringify(operation)} to ${nameOfCreation(creation)}`,
      );
      return `history: ${ts} by ${server} at node ${node}, ${status}${mayBeMissing ? ", may be missing" : ""}: ${what.join("; ")}`;
    });
