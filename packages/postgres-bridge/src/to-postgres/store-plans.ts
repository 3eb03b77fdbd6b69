import { crc32 } from "node:zlib";
import type { Uuid } from "@concordat/crdt";
import { hasRow, type StoredRow, writeStoredRows } from "../rows/stored-rows.js";
import {
  CASCADED,
  comparingStatements,
  encodeRow,
  readPresentRows,
  SKIPPED,
  type Table,
  type TableWrite,
  writeStatements,
} from "../rows/table-statements.js";
import { LOCKED } from "../sql/bridge-sql.js";
import { tryStatements } from "../sql/try-statements.js";
import type { Tables } from "../turn/bridge-options.js";
import { isolateRejections, type Rejection } from "../turn/rejections.js";
import type { Turn } from "../turn/turn.js";
import { describeBlockedDeletion, describeDoubt, describeSkippedUpdate } from "./doubts.js";
import { findEndangered } from "./endangered-rows.js";
import type { Member } from "./families.js";
import { type PlanContext, type RowPlan, toHeldRecord } from "./plan-row.js";
import { applySteps, type Failure, type Step } from "./work-units.js";

/** How long a batch waits for a locked row. It gives way before PostgreSQL's usual check for deadlocks. */
const BATCH_LOCK_WAIT_MS = 500;
/** The attempts that follow hardly wait, because hundreds of rows may be locked. */
const RETRY_LOCK_WAIT_MS = 5;

type Destination = Pick<Turn, "progress" | "sql" | "tables"> & Partial<Pick<Turn, "db">>;

/** Applies plans to the application's tables and to `bridge_rows`, and returns the entries to set aside. */
export const storePlans = async (
  destination: Destination,
  described: readonly Table[],
  plans: readonly RowPlan[],
): Promise<Rejection[]> => {
  const { progress, sql, tables } = destination;
  const mapped = plans.map((plan) => toStep(tables, described, plan));
  const agreeing = await findAgreeing(destination, described, mapped);
  const steps = mapped.map((step): Step => {
    const { plan } = step;
    const { uuid } = plan.member.entry;
    if (plan.doubt === undefined) return step;
    return agreeing.has(uuid) ? { plan } : { plan, error: describeDoubt(progress, uuid, plan.doubt) };
  });
  const listEndangered = await findEndangered(destination, described, listWrites(steps));
  const discarded = new Set<Uuid>();
  let lockWaitMs = plans.some(({ member }) => member.isSetAside) ? RETRY_LOCK_WAIT_MS : BATCH_LOCK_WAIT_MS;
  const failures = await applySteps(steps, async (groups) => {
    const attempts = groups.map(listWrites).map((writes) => writeStatements(described, writes, listEndangered(writes)));
    const errors = await tryStatements<Uuid>(sql, attempts, (uuid) => discarded.add(uuid), lockWaitMs);
    lockWaitMs = RETRY_LOCK_WAIT_MS;
    return errors;
  });

  const rejections: Rejection[] = [];
  const records = { added: [] as StoredRow[], changed: [] as StoredRow[], forgotten: [] as Uuid[] };
  for (const step of steps) {
    const { entry, kind, stored } = step.plan.member;
    const failure = discarded.has(entry.uuid) ? explainAbsence(destination, step) : failures.get(step);
    if (failure) rejections.push({ uuid: entry.uuid, kind, error: describeFailure(destination, step, failure) });
    const record = failure ? toHeldRecord(step.plan) : toWrittenRecord(step);
    if (record === stored) continue;
    if (record) records[stored ? "changed" : "added"].push(record);
    else records.forgotten.push(entry.uuid);
  }
  await writeStoredRows(sql, records);
  return rejections;
};

const toWrittenRecord = ({ plan: { record }, write }: Step): StoredRow | undefined =>
  record && write?.checksum !== undefined
    ? { ...record, facts: { ...record.facts, checksum: write.checksum } }
    : record;

const DISCARDED = "A trigger of the table has discarded the row. Correct the entry or the trigger.";

const explainAbsence = ({ progress }: Destination, source: Step): Failure => ({
  source,
  error: source.write?.isUpdate ? describeDoubt(progress, source.write.uuid, "deleted") : DISCARDED,
});

const listWrites = (steps: readonly Step[]): TableWrite[] =>
  steps.map(({ write }) => write).filter((write) => write !== undefined);

const describeFailure = ({ progress }: Destination, step: Step, { error, source }: Failure): string => {
  const { entry, kind } = source.plan.member;
  const isBlocked = source.plan.action === "delete" && source.error === undefined && error !== LOCKED;
  const skip = Object.values(SKIPPED).find((text) => error.includes(text));
  let reason = new RegExp(`${CASCADED} [\\w-]+`).exec(error)?.[0] ?? error;
  if (isBlocked) reason = describeBlockedDeletion(progress, entry.uuid, skip ?? reason);
  else if (skip) reason = describeSkippedUpdate(progress, entry.uuid, skip);
  return source === step ? reason : `Waiting: the ${kind} ${entry.uuid} of the same family is set aside. ${reason}`;
};

const toStep = (tables: Tables, described: readonly Table[], plan: RowPlan): Step => {
  const { entry, isChanged, parent, stored } = plan.member;
  const [{ row, uuid }, kind] = [entry, plan.member.kind as string];
  if (plan.action === "delete") return { plan, write: { uuid, kind, deleteFrom: kind, parent: parent?.entry.uuid } };
  if (plan.action === "leave" || row === undefined) return { plan };
  try {
    const about = { uuid, createdAt: row.createdAt, isArchived: plan.record?.archived ?? false };
    const columns = tables[kind]?.toColumns({ ...row.rest, ...row.attributes }, about);
    if (typeof columns !== "object" || columns === null || typeof columns.then === "function")
      throw new TypeError(`Expected an object with the columns' values, but got ${String(columns)}.`);
    const deleteFrom = stored?.kind === kind ? undefined : stored?.kind;
    const isOrphan = entry.state === "live" && hasRow(stored) && !!parent && parent.entry.state !== "live";
    // The deletion of an orphan's former parent may cascade to the row.
    const isUpdate = hasRow(stored) && deleteFrom === undefined && !isOrphan && !plan.isAbsent;
    const isEdit = isChanged && entry.state === "live";
    const values = encodeRow(uuid, columns);
    const write = { uuid, kind, deleteFrom, values, isEdit, isOrphan, isUpdate, parent: entry.parent?.uuid };
    if (!described.find((table) => table.kind === kind)?.canVeto) return { plan, write };
    // The row cannot tell which values are new, because a trigger may have adjusted the earlier ones.
    const checksum = crc32(values.json);
    return { plan, write: { ...write, checksum, changesColumn: checksum !== stored?.facts.checksum } };
  } catch (error) {
    return { plan, error: `toColumns failed: ${String(error)}` };
  }
};

/** Returns the outdated entries whose rows already have the mapped values. */
const findAgreeing = async ({ sql }: Destination, described: readonly Table[], steps: Step[]): Promise<Set<Uuid>> => {
  const agreeing = new Set<Uuid>();
  const outdated = steps.filter(({ plan }) => plan.doubt === "outdated" && plan.action === "write");
  await isolateRejections(listWrites(outdated), (groups) => {
    const attempts = groups.map((group) => comparingStatements(described, group));
    return tryStatements<Uuid>(sql, attempts, (uuid) => agreeing.add(uuid));
  });
  return agreeing;
};

/** Returns the recorded rows that their tables lack. A row is unlinked if it may have lost its UUID in a migration. */
export const findAbsent = async (
  { sql }: Destination,
  described: readonly Table[],
  members: readonly Member[],
): Promise<PlanContext["absent"]> => {
  const absent = new Map<Uuid, "deleted" | "unlinked">();
  for (const { droppedColumns, kind, name } of described) {
    const recorded = members.flatMap(({ stored }) => (stored?.kind === kind && hasRow(stored) ? stored : []));
    const uuids = recorded.map(({ uuid }) => uuid);
    const present = await readPresentRows(sql, name, uuids);
    for (const { facts, uuid } of recorded)
      if (!present.has(uuid)) absent.set(uuid, droppedColumns.includes(facts.column ?? 0) ? "unlinked" : "deleted");
  }
  return absent;
};
