// The steps in which an operator reverts transactions and resolves conflicts.

import type { Conflict, RevertOutcome, Uuid } from "@concordat/replica";
import { contains } from "../checks/ledger-check.js";
import { mayWrite } from "../model/rights.js";
import {
  checkRows,
  describeRow,
  differenceOf,
  familyOf,
  findRow,
  markersIn,
  markersOf,
  parentUuidOf,
  type Row,
} from "../model/row.js";
import { check } from "../model/violation.js";
import { NO_CHANGES, type Write } from "../model/write.js";
import type { RunContext } from "../world/run-context.js";
import { CARE_KINDS } from "../world/schema.js";
import type { TestNode } from "../world/test-node.js";
import type { World } from "../world/world.js";
import { commit } from "./sales.js";
import { codeOf, writeTransaction } from "./write-transaction.js";

const revert = async (run: RunContext, node: TestNode, transactionId: string): Promise<RevertOutcome> => {
  const before = await node.rows();
  const outcome = await node.db.revert({ transactions: [transactionId] });
  await node.disk.idle();
  for (const { action, after, before: undone, uuid } of outcome.entries) {
    run.log(
      () => `  ${action} ${uuid} ${JSON.stringify(undone, withoutBytes)} to ${JSON.stringify(after, withoutBytes)}`,
    );
    // A site does not return an entry that the revert has put in a foreign area.
    run.ledger.entry(uuid).isRepaired = true;
    if (action === "created") run.ledger.restore(uuid, node.name);
    run.ledger.mark(markersIn(after), "isBroughtBack");
    if (action === "changed")
      run.ledger.mark(
        markersIn(undone).filter((one) => !markersIn(after).includes(one)),
        "isReleased",
      );
  }
  for (const { reason, uuid } of outcome.skippedEntries) run.log(() => `  skipped ${uuid}: ${reason}`);
  const rows = await node.rows();
  for (const { action, after, uuid } of outcome.entries) {
    const row = findRow(rows, uuid);
    if (action === "deleted" || (row === undefined && node.role === "site")) continue;
    const hasValues = row && markersIn(after).every((marker) => markersOf(row).includes(marker));
    const isReported = hasValues && (after.points === undefined || after.points === row.points);
    check(isReported, "a revert reports a change that it has not made", () => `${uuid} is ${describeRow(row)}`);
  }
  run.ledger.observeRepair(node.name, before, rows);
  await node.reviewConflicts();
  return outcome;
};

const withoutBytes = (key: string, value: unknown): unknown => (key === "bytes" ? undefined : value);

/** Reverts one of the latest transactions, whoever has made it. */
export const revertEarlier = async (world: World): Promise<void> => {
  const { run } = world;
  const node = world.run.chance.pick(world.nodes);
  // The ledger does not follow the entries of a care round.
  const transactions = (await node.db.history({ limit: 6 })).transactions.filter(({ entries }) =>
    entries.every(({ kind = "" }) => !(kind in CARE_KINDS)),
  );
  if (transactions.length === 0) return;
  const { by, entries, id } = run.chance.pick(transactions);
  run.log(
    () =>
      `${node.name} reverts a transaction by ${by}: ${JSON.stringify(
        entries.map(({ action, after, uuid }) => [action, uuid, after]),
        withoutBytes,
      )}`,
  );
  await revert(run, node, id);
  // A reverted write stays undone if a later write or a deletion hides it for now. A skipped write stays in effect.
  const rows = await node.rows();
  for (const { after, before, uuid } of entries) {
    const points = Number(after.points ?? 0) - Number(before.points ?? 0);
    const markers = markersIn(after).filter((marker) => !markersIn(before).includes(marker));
    for (const written of [...markers, ...run.ledger.incrementsIn({ uuid, points }).keys()]) {
      const fact = run.ledger.facts.get(written);
      if (fact && !contains(run, findRow(rows, uuid), fact)) fact.isRevertedWhileHidden = true;
    }
  }
};

/** Makes a transaction and reverts it at once, which must restore the earlier rows exactly. */
export const revertAtOnce = async (world: World): Promise<void> => {
  const { run } = world;
  const node = world.run.chance.pick(world.nodes);
  const [before, conflicts] = [await node.rows(), await node.reviewConflicts()];
  const contested = conflicts.filter(
    ({ kind, uuid }) => (kind === "overwrite" || kind === "deletion") && run.ledger.entry(uuid).isRepaired,
  );
  // A site has no record of a hub's copy of a resent write. The copy outlives the site's revert, but not a later write.
  const resent = before.filter(({ uuid }) => {
    const { facts, isRepaired } = run.ledger.entry(uuid);
    return node.role === "site" && isRepaired && facts.some(({ executions }) => executions > 1);
  });
  const deletions = before.map(({ uuid }) => run.ledger.entry(uuid).deletions);
  const transactionId = await writeTransaction(run, node);
  if (transactionId === undefined) return;
  const written = await node.rows();
  run.log(() => `${node.name} reverts that transaction`);
  const { skippedEntries } = await revert(run, node, transactionId);
  if (skippedEntries.length > 0) return;
  const after = await node.rows();
  // A site cannot take back an entry that it has given away.
  const isGivenAway = ({ uuid }: Row, at: number): boolean =>
    !findRow(written, uuid) && run.ledger.entry(uuid).deletions === deletions[at];
  // A child that a site's move has left behind catches up when it gets its parent back.
  const caughtUp = (row: Row): Row => {
    const area = findRow(after, parentUuidOf(row))?.fields.area;
    return area && area === findRow(after, row.uuid)?.fields.area ? { ...row, fields: { ...row.fields, area } } : row;
  };
  const expected = node.role === "site" ? before.filter((row, at) => !isGivenAway(row, at)).map(caughtUp) : before;
  if (differenceOf(after, expected) === undefined) return;
  // A change that has lost a conflict against an earlier revert returns with the next revert.
  const isContested = (row: Row): boolean => contested.some(({ uuid }) => uuid === row.uuid);
  const mayDiffer = (row: Row): boolean => isContested(row) || findRow(resent, row.uuid) !== undefined;
  // If such a change moves an entry, the entry's descendants follow.
  const followers = after.filter(mayDiffer).flatMap((row) => familyOf(after, row));
  const others = after.map((row): Row => {
    const old = findRow(expected, row.uuid) ?? row;
    if (mayDiffer(row)) return old;
    return followers.includes(row) ? { ...row, fields: { ...row.fields, area: old.fields.area } } : row;
  });
  checkRows(others, expected, "a revert does not undo its transaction", node.name);
  run.exemptions.add("repaired-entry");
};

/** Deletes an order on one node and reverts the deletion. Another node, which has seen neither, then deletes it too. */
export const raceRestore = async ({ nodes, run }: World): Promise<void> => {
  const restorer = run.chance.pick(nodes);
  const deleter = run.chance.pick(nodes.filter((node) => node !== restorer));
  const [own, theirs] = [await restorer.rows(), await deleter.rows()];
  const isShared = (row: Row): boolean => {
    const other = findRow(theirs, row.uuid);
    return other !== undefined && mayWrite(restorer.rights, row) && mayWrite(deleter.rights, other);
  };
  const order = run.chance.pickByUuid(own.filter((row) => row.kind === "order" && isShared(row)));
  if (order === undefined) return;
  const deletion: Write = { ...NO_CHANGES, op: "delete", kind: "order", uuid: order.uuid };
  await commit(run, restorer, deletion);
  const [last] = (await restorer.db.history({ entry: order.uuid as Uuid, limit: 1 })).transactions;
  if (last?.entries.find(({ uuid }) => uuid === order.uuid)?.action !== "deleted") return;
  run.log(() => `${restorer.name} reverts that deletion`);
  await revert(run, restorer, last.id);
  await commit(run, deleter, deletion);
  run.ledger.entry(order.uuid).isDeletedAfterRestore = true;
  run.events.add("restores that race with a deletion");
};

/** Resolves a conflict in one of the ways that it offers. */
export const resolveConflict = async (world: World): Promise<void> => {
  const { run } = world;
  const node = world.run.chance.pick(world.nodes);
  const conflict = run.chance.pickByUuid((await node.reviewConflicts()).filter(({ kind }) => kind !== "waiting"));
  // The action `restore` would copy markers into another entry.
  const actions = conflict?.resolutions.filter((action) => action !== "restore") ?? [];
  if (conflict === undefined || actions.length === 0) return;
  const { attribute = "", id, kind, uuid } = conflict;
  const action = run.chance.pick(actions);
  run.log(() => `${node.name} resolves the ${kind} conflict of ${uuid} ${attribute} with ${action}`);
  const before = await node.rows();
  try {
    await node.db.resolveConflict(id, { action });
  } catch (error) {
    if (!["unique_violation", "area_not_writable", "entry_invalid"].includes(codeOf(error) ?? "")) throw error;
    run.log(() => `  which fails with ${codeOf(error)}`);
    return checkRows(await node.rows(), before, "a failed resolution changes the data", node.name);
  }
  await node.disk.idle();
  const after = await node.rows();
  // A site no longer returns an entry that the resolution has put in a foreign area.
  const isGivenAway = node.role === "site" && kind === "overwrite" && !findRow(after, uuid);
  if (!isGivenAway) run.ledger.observeRepair(node.name, before, after);
  run.ledger.entry(uuid).isRepaired = true;
  if (action === "keep-winner") recordDismissal(run, conflict);
  if (kind !== "overwrite" && kind !== "deletion") return;
  const isListed = (await node.reviewConflicts()).some((one) => one.id === id);
  check(!isListed, "a resolved conflict is still listed", () => conflict.message);
  const [row, kept] = [findRow(after, uuid), action === "keep-loser" ? conflict.losers[0] : conflict.winner];
  // A resolution is a new write, even if it keeps the winner.
  run.ledger.mark(markersIn(kept?.value), "isBroughtBack");
  const lacking = markersIn(kept?.value).find((marker) => row && !markersOf(row).includes(marker));
  check(!lacking, "a resolution keeps the wrong value", () => `${uuid} lacks ${lacking}`);
};

/** Records that an operator has accepted the loss of the losers, or a dangling reference. */
const recordDismissal = ({ ledger }: RunContext, { kind, losers, uuid }: Conflict): void => {
  const entry = ledger.entry(uuid);
  entry.mayDangle ||= kind === "reference";
  if (kind !== "deletion") return;
  ledger.mark(markersIn(losers), "isReleased");
  for (const fact of entry.facts) fact.isReleased ||= fact.field === "points";
};
