import { declaredRows } from "../checks/inspect-party.js";
import { checkQuestion } from "../checks/query-check.js";
import { findRevoked } from "../checks/tablet-check.js";
import { predictsReadOnly } from "../model/conflict-model.js";
import { mayRead, mayWrite, SHOPS } from "../model/rights.js";
import {
  areaOf,
  checkRows,
  differenceOf,
  type Fields,
  findRow,
  type KindName,
  markersOf,
  PARENT,
  parentUuidOf,
  placementOf,
  type Rows,
  uniqueKeyOf,
} from "../model/row.js";
import { check, Violation } from "../model/violation.js";
import { applyWrite, describeWrites, NO_CHANGES, uniqueViolationOf, type Write } from "../model/write.js";
import { changesOf } from "../world/conversions.js";
import type { AllKindCalls } from "../world/kind-calls.js";
import { type Party, siteRightsOf } from "../world/party.js";
import type { RunContext } from "../world/run-context.js";
import { Tablet } from "../world/tablet.js";
import { TestNode } from "../world/test-node.js";
import { maybePlanCrash } from "./plan-crash.js";
import { randomQuestion } from "./random-question.js";
import { randomWrite } from "./random-write.js";

export const codeOf = (error: unknown): string | undefined => (error as { code?: string } | undefined)?.code;

/** A client puts every child that it writes in its parent's area, even if it has received only a part of a move. */
const inParentArea = (rows: Rows, write: Write): Write => {
  const row = findRow(rows, write.uuid);
  const parent = row && findRow(rows, parentUuidOf({ ...row, fields: { ...row.fields, ...write.fields } }));
  return parent?.fields.area ? { ...write, fields: { ...write.fields, area: parent.fields.area } } : write;
};

/** Applies writes to a party's rows. A site no longer returns an entry that it has moved out of its areas. */
export const rowsAfter = (party: Party, before: Rows, writes: readonly Write[]): Rows => {
  const apply = (all: Rows, write: Write): Rows =>
    applyWrite(all, party.role === "tablet" ? inParentArea(all, write) : write, siteRightsOf(party));
  const rows = writes.reduce(apply, before);
  return party.role === "site" ? rows.filter((row) => mayRead(party.rights, row)) : rows;
};

/** Creates an entry in a transaction, appends that write to `writes`, and returns the entry's UUID. */
export const createEntry = async (
  kinds: AllKindCalls,
  writes: Write[],
  kind: KindName,
  fields: Fields,
): Promise<string> => {
  const write: Write = { ...NO_CHANGES, op: "create", kind, uuid: "", fields };
  const uuid = await kinds[kind].create(changesOf(write, 1));
  writes.push({ ...write, uuid });
  return uuid;
};

/** Records writes that a node has committed, or that a tablet has queued. */
export const recordWrites = (run: RunContext, party: Party, before: Rows, writes: readonly Write[]): void => {
  const { ledger, nowMs } = run;
  let rows = before;
  for (const write of writes.filter(({ isCondition }) => !isCondition)) {
    const next = applyWrite(rows, write, siteRightsOf(party));
    ledger.issue(write, party.name, nowMs);
    if (party instanceof Tablet) observeReplaced(party, rows, next);
    else if (party instanceof TestNode) {
      if (write.op === "create" && ledger.entry(write.uuid).isSaved) ledger.observeSave(write, party.latestStamp());
      ledger.observe(rows, next, party);
    }
    rows = next;
  }
  if (party instanceof Tablet) {
    observeFamilies(run, party, before, writes);
    party.outbox.queue(writes);
  } else {
    ledger.execute(writes, party.name);
    ledger.releaseDeleted(writes, rows);
  }
};

/** Records the rows that a transaction on a tablet deletes or gives a new parent, and returns the resulting rows. */
export const observeFamilies = (
  { ledger }: RunContext,
  tablet: Tablet,
  before: Rows,
  writes: readonly Write[],
): Rows => {
  const after = rowsAfter(tablet, before, writes);
  for (const { fields, kind, op, uuid } of writes)
    if (op === "modify" && (PARENT[kind] ?? "") in fields) tablet.reparentedUuids.add(uuid);
  const deleted = before.filter(({ uuid }) => !findRow(after, uuid));
  tablet.deletedRows.push(...deleted);
  const targets = writes.filter(({ op }) => op === "delete").map(({ uuid }) => uuid);
  for (const { uuid } of deleted) tablet.deletionTargets.set(uuid, targets);
  for (const marker of deleted.flatMap(markersOf)) ledger.facts.get(marker)?.withdrawnBy.push(...targets);
  return after;
};

/** Records the markers that a tablet's user has seen and removed. */
export const observeReplaced = ({ replacedMarkers }: Tablet, before: Rows, after: Rows): void => {
  const kept = new Set(after.flatMap(markersOf));
  for (const marker of before.flatMap(markersOf)) if (!kept.has(marker)) replacedMarkers.add(marker);
};

/**
 * Runs a random transaction on a node or a tablet, and checks its effect and its error against the model.
 *
 * @returns the ID of the transaction in the history, if it has one.
 */
export const writeTransaction = async (run: RunContext, party: Party): Promise<string | undefined> => {
  const before = await party.rows();
  const writes: Write[] = [];
  const tokenOf = (): string | undefined => (party instanceof TestNode ? party.db.token() : undefined);
  const token = tokenOf();
  const countQueued = (): number => (party instanceof Tablet ? party.db.status().unsent : 0);
  const queued = countQueued();
  const isDownloading = party instanceof Tablet && party.db.status().download !== undefined;
  maybePlanCrash(run, party, 1);
  let failure: unknown;
  const transactionId = await party
    .transact((kinds) => performWrites(run, party, kinds, before, writes))
    .catch((error: unknown) => {
      failure = error;
    });
  run.log(() => `${party.name}: ${describeWrites(writes)}${failure ? `, which fails with ${codeOf(failure)}` : ""}`);
  if (failure instanceof Violation) throw failure;

  const isDurable = party instanceof TestNode && party.disk.crash?.isDurable === true;
  const hasCrashed = await party.recover();
  const [after, expected] = [await party.rows(), rowsAfter(party, before, writes)];
  const revoked = hasCrashed && isDownloading ? await findRevoked(run, party, before, after) : [];
  const remaining = (rows: Rows): Rows => rows.filter(({ uuid }) => !findRow(revoked, uuid));
  // After a crash, the transaction may have been stored although it has failed.
  const hasEffect = differenceOf(after, remaining(before)) !== undefined || countQueued() > queued;
  // A hub also stores a write that repeats the current values, which only the disk can tell.
  const isRepeated = isDurable && party.role === "hub" && differenceOf(expected, before) === undefined;
  const isCommitted = failure === undefined || (hasCrashed && (hasEffect || isRepeated));
  if (!hasCrashed) checkOutcome(run, party, before, writes, { failure, isStored: tokenOf() !== token });
  if (isCommitted) recordWrites(run, party, before, writes);
  checkRows(after, remaining(isCommitted ? expected : before), "a write has the wrong effect", party.name);
  const isUnsent = party.role !== "hub" && !hasCrashed && differenceOf(after, before) !== undefined;
  check(!isUnsent || (await party.countUnsent()) > 0, "a write does not count as unsent", () => party.name);
  return transactionId ?? undefined;
};

/** Makes random writes in a transaction, and appends them to `writes`. */
const performWrites = async (
  run: RunContext,
  party: Party,
  kinds: AllKindCalls,
  before: Rows,
  writes: Write[],
): Promise<void> => {
  const { chance } = run;
  const isReckless = party.role !== "hub" && run.uses("forbidden", 0.06);
  for (let count = chance.pick([1, 1, 1, 2, 4]); count > 0; count -= 1) {
    const rows = rowsAfter(party, before, writes);
    const write = randomWrite(run, { party, rows, isReckless });
    if (write === undefined) continue;
    // A site's transaction cannot both hand over an entry and write to its children, which it leaves behind for now.
    const isAlone = party.role === "site" && (isReckless || isMove(rows, write));
    if (isAlone && writes.length > 0) continue;
    writes.push(write);
    writes[writes.length - 1] = await performWrite(run, party, kinds, rows, write);
    if (isAlone) return;
  }
  if (!chance.is(0.15)) return;
  const rows = declaredRows(party, rowsAfter(party, before, writes));
  await checkQuestion(kinds, rows, randomQuestion(run), `a transaction of ${party.name}`);
};

const isMove = (rows: Rows, { fields, op, uuid }: Write): boolean =>
  op === "modify" && fields.area !== undefined && fields.area !== findRow(rows, uuid)?.fields.area;

/** Makes one write, and returns it as it was made. A creation gets its UUID, and may be made with `save` instead. */
const performWrite = async (
  run: RunContext,
  party: Party,
  kinds: AllKindCalls,
  rows: Rows,
  write: Write,
): Promise<Write> => {
  const calls = kinds[write.kind];
  const changes = changesOf(write, party.schemaVersion);
  if (write.op === "delete") await calls.delete(write.uuid);
  else if (write.op === "modify") await calls.modify(write.uuid, changes);
  else if (party.role !== "tablet" && write.fields.number !== undefined && run.uses("save", 0.5)) {
    const { number, placedAt } = write.fields;
    const place = placementOf(write.kind);
    const fields = { [place]: write.fields[place], number, note: run.nextMarker(), ...(placedAt && { placedAt }) };
    return save(run, party, kinds, rows, { ...write, ...NO_CHANGES, fields });
  } else return { ...write, uuid: await calls.create(changes) };
  return write;
};

const save = async (run: RunContext, party: Party, kinds: AllKindCalls, rows: Rows, write: Write): Promise<Write> => {
  const uuid = await kinds[write.kind].save(changesOf(write, party.schemaVersion));
  const holders = rows.filter((row) => uniqueKeyOf(row) === uniqueKeyOf(write));
  const isRight = holders.length > 0 ? findRow(holders, uuid) : !findRow(rows, uuid);
  check(isRight, "save chooses the wrong entry", () => `${party.name}: ${describeWrites([write])} returns ${uuid}`);
  run.ledger.entry(uuid).isSaved ||= holders.length === 0;
  return { ...write, uuid, op: holders.length > 0 ? "modify" : "create" };
};

/**
 * Checks that a transaction has failed if and only if it had to. A client leaves rights and unique keys to the server.
 */
const checkOutcome = (
  { ledger }: RunContext,
  party: Party,
  before: Rows,
  writes: readonly Write[],
  { failure, isStored }: { readonly failure: unknown; readonly isStored: boolean },
): void => {
  const describe = (): string => `${party.name}: ${describeWrites(writes)}: ${failure}`;
  const after = writes.reduce((rows, write) => applyWrite(rows, write, siteRightsOf(party)), before);
  const isForbidden = party.role === "site" && writes.some((write) => !siteMayWrite(party, before, after, write));
  const duplicate = party.role === "tablet" ? undefined : uniqueViolationOf(before, after, writes);
  if (failure !== undefined) {
    const code = codeOf(failure);
    const mayBeForbidden = isForbidden || writes.some(({ uuid }) => predictsReadOnly(ledger, party, uuid));
    const hasCause = (code === "area_not_writable" && mayBeForbidden) || (code === "unique_violation" && duplicate);
    check(hasCause, "a valid write is rejected", describe);
    return;
  }
  // Rights apply to what a site stores, and a site does not store a write that repeats the current values.
  const isChange = isStored || differenceOf(after, before) !== undefined;
  check(!(isForbidden && isChange), "a site accepts a forbidden write", describe);
  // A site cannot know the keys of an area that it does not read.
  const readable = after.filter((row) => mayRead(party.rights, row));
  const isAccepted = party.role !== "tablet" && uniqueViolationOf(before, readable, writes) === "certain";
  check(!isAccepted, "a duplicate is accepted", describe);
};

const siteMayWrite = ({ rights }: Party, before: Rows, after: Rows, { uuid }: Write): boolean => {
  const [old, row] = [findRow(before, uuid), findRow(after, uuid)];
  if (old && !mayWrite(rights, old)) return false;
  return !row || mayWrite(rights, row) || (old !== undefined && SHOPS.some((shop) => shop === areaOf(row)));
};
