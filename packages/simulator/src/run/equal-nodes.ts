import { lastingState } from "@concordat/crdt";
import { type Conflict, domainRules, type Entry, type Replica } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { storedRecords } from "../disk/stored-states.js";
import { constraintProblems } from "../model/constraint-check.js";
import { withHiddenValues } from "../model/hidden-values.js";
import { isPurging } from "../schedule/plan.js";
import { Violation } from "../violation.js";
import { isOfReportedFork } from "./fork-reports.js";
import { DEADLINES_MS } from "./heal.js";
import { conflictsOf, entriesOf, members, replicaOf } from "./members.js";
import { SETTINGS } from "./settings.js";
import { stateDifferences } from "./state-difference.js";
import type { World } from "./world.js";

/** Invariant 1: the merged states are equal byte for byte, once all nodes have purged up to the same time. */
export const expectEqual = async (world: World): Promise<void> => {
  if (await areDigestsEqual(world)) return;
  // A node keeps a tombstone for a second retention period unless it knows that a partner has the tombstone too.
  for (let periods = 0; periods < 2 && isPurging(world.plan); periods += 1) {
    await purgeAll(world);
    if (await areDigestsEqual(world)) return;
  }
  // A node without partners also purges if its clock jumps ahead, regardless of the retention period for deletions.
  const hasPurged =
    isPurging(world.plan) || members(world).some(({ ruv }) => [...ruv.values()].some(({ purged }) => purged > 0));
  const differences = stateDifferences(members(world));
  const lasting = hasPurged ? stateDifferences(members(world), lastingState) : differences;
  if (differences.size === 0) throw new Violation("convergence", "the merged states are equal, but the digests differ");
  for (const [uuid, lines] of differences) {
    if (!lasting.has(uuid) && world.exempt("removal-left", uuid)) continue;
    if (isOfReportedFork(world, uuid) || isRecordOfReportedFork(world, uuid)) continue;
    for (const line of lines) world.say(line);
    world.fail("convergence", `the version vectors are equal, but the merged states differ in ${uuid}`);
  }
};

const isRecordOfReportedFork = (world: World, uuid: string): boolean =>
  world.history.isForkReported &&
  members(world)
    .flatMap(({ disk }) => storedRecords(disk))
    .some(({ state }) => (state.conflictOf ?? state.uuid) === uuid && world.history.isForked(state.createdAt)) &&
  world.exempt("fork-reported", uuid);

const purgeAll = async (world: World): Promise<void> => {
  await world.pass(world.plan.changelogMaxAgeMs + 2 * SETTINGS.clockSkewMaxMs);
  for (const node of members(world))
    await world.until(outcomeOf(replicaOf(node).purge()), `the purge of node ${node.index}`);
};

const areDigestsEqual = async (world: World): Promise<boolean> => {
  const digests = new Set<string>();
  for (const node of members(world)) {
    const { sha256 } = await world.until(replicaOf(node).digest(), `the digest of node ${node.index}`);
    digests.add(sha256);
  }
  return digests.size === 1;
};

/**
 * Invariant 7: all members return the same entries, conflicts and references, once they have all purged up to the same
 * time.
 */
export const expectSameViews = async (world: World): Promise<void> => {
  let difference = await differenceInViews(world);
  // The shared schema travels in a hello, so it can lag behind the version vectors until a dead connection times out.
  if (difference !== undefined && !haveSameSchema(world)) {
    await world.pass(DEADLINES_MS, () => haveSameSchema(world));
    difference = await differenceInViews(world);
  }
  if (difference !== undefined && isPurging(world.plan)) {
    await purgeAll(world);
    difference = await differenceInViews(world);
  }
  if (difference !== undefined) throw new Violation("same-views", difference);
};

const haveSameSchema = (world: World): boolean =>
  new Set(members(world).map(replicaOf).map(schemaVersionOf)).size === 1;

/** Identifies a node's shared schema by the author and the time of each rule. */
const schemaVersionOf = (replica: Replica): string => {
  const { stated } = domainRules(replica);
  const stamps = stated.map(({ attribute, kind, server, statedAtMicros }) =>
    [kind, attribute, server, statedAtMicros].join(),
  );
  return stamps.sort().join("\n");
};

interface View {
  readonly entries: readonly Entry[];
  readonly conflicts: readonly Conflict[];
  /** The UUIDs of the deleted entries that the node has not purged yet. */
  readonly deleted: ReadonlySet<unknown>;
}

const differenceInViews = async (world: World): Promise<string | undefined> => {
  // Views differ between application versions, because a value that a version's schema rejects is listed as a conflict.
  const firstByVersion = new Map<unknown, View>();
  for (const node of members(world)) {
    const replica = replicaOf(node);
    const entries = await world.until(entriesOf(replica), `reading the entries of node ${node.index}`);
    const conflicts = await world.until(conflictsOf(replica), `reading the conflicts of node ${node.index}`);
    const [problem] = constraintProblems(entries, node.schema, conflicts);
    if (problem) world.fail("same-views", `node ${node.index}: ${problem}`);
    const tombstones = storedRecords(node.disk).filter(({ state }) => state.kind === "tombstone");
    const view = {
      entries,
      conflicts,
      deleted: new Set(tombstones.map(({ state }) => state.conflictOf ?? state.uuid)),
    };
    const first = firstByVersion.get(node.kinds) ?? view;
    firstByVersion.set(node.kinds, first);
    const [actual, expected] = [comparableText(world, view, first), comparableText(world, first, view)];
    if (actual !== expected) return `node ${node.index} returns ${firstDifference(actual, expected)}`;
  }
  return undefined;
};

/** Serializes a view, without the parts that may differ from `other` because `expectEqual` has exempted an entry. */
const comparableText = (world: World, view: View, other: View): string => {
  const forked = world.history.exemptions.subjectsOf("fork-reported");
  const left = world.history.exemptions.subjectsOf("removal-left");
  // Constraints span entries, so an entry that differs can hide a value of another entry.
  const constrained = [...view.conflicts, ...other.conflicts]
    .filter(({ losers, winner }) =>
      [winner, ...losers].some((side) => side && (forked.has(side.uuid) || forked.has(String(side.value)))),
    )
    .flatMap(({ losers, winner }) => [winner, ...losers].map((side) => side?.uuid));
  const comparable = (entry: Entry): unknown => {
    if (constrained.includes(entry.uuid)) return Object.keys(withHiddenValues(entry)).sort();
    return left.has(entry.uuid) ? { ...entry, modifiedAt: undefined, version: undefined } : entry;
  };
  const removalsIn = ({ conflicts }: View, id: string): string =>
    JSON.stringify(conflicts.find((one) => one.id === id)?.losers.filter(({ value }) => value === undefined) ?? []);
  const isExempt = ({ id, kind, resolutions, uuid }: Conflict): boolean => {
    if (forked.has(uuid) || constrained.includes(uuid)) return true;
    const hasLosingRemoval = kind === "overwrite" || (kind === "deletion" && resolutions.includes("delete"));
    const differsInRemovals = hasLosingRemoval && left.has(uuid) && removalsIn(view, id) !== removalsIn(other, id);
    return differsInRemovals && world.exempt("removal-conflict", id);
  };
  // A conflict describes its deleted target, and offers to restore it, only until the target is purged or erased.
  const knowsOtherTarget = ({ id, kind, losers, target }: Conflict): boolean =>
    kind === "reference" &&
    (view.deleted.has(losers[0]?.value) !== other.deleted.has(losers[0]?.value) ||
      !target !== !other.conflicts.find((one) => one.id === id)?.target);
  return JSON.stringify({
    entries: view.entries.filter(({ uuid }) => !forked.has(uuid)).map(comparable),
    conflicts: view.conflicts
      .filter((one) => !isExempt(one))
      .map((one) => withoutTarget(knowsOtherTarget(one) ? withoutRemedy(one) : one)),
  });
};

const withoutTarget = ({ target: _, ...conflict }: Conflict): Conflict => conflict;

const withoutRemedy = (conflict: Conflict): Conflict => ({
  ...conflict,
  message: "",
  resolutions: conflict.resolutions.filter((action) => action !== "bring-back"),
});

const firstDifference = (left: string, right: string): string => {
  let at = 0;
  while (at < left.length && left[at] === right[at]) at += 1;
  const from = Math.max(0, at - 80);
  return `…${left.slice(from, at + 80)}…, but another node returns …${right.slice(from, at + 80)}…`;
};
