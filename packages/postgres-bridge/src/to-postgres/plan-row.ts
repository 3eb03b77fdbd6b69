import type { Uuid } from "@concordat/crdt";
import { isKnown, type KnownEntry, mayBeOlder, nextVersion, purgedVersion } from "../rows/row-version.js";
import { hasRow, type RowFacts, type StoredRow } from "../rows/stored-rows.js";
import type { Table } from "../rows/table-statements.js";
import { type ExpiryRules, findExpiry, mayBeUnseenExpiry, readDateMs } from "./expiry-rules.js";
import { findDecision, type Member, ownDecisionOf, parentUuidOf } from "./families.js";

/** A reason for leaving a row as it is. `doubts.ts` has the explanations. */
export type Doubt = "outdated" | "missing" | "expired" | "expired-elsewhere" | "incomplete" | "purged" | Absence;

/** The application has deleted a recorded row, or has replaced its table's column `uuid`. */
type Absence = "deleted" | "unlinked";

/** What happens to one row. */
export interface RowPlan {
  readonly member: Member;
  readonly action: "write" | "delete" | "leave";
  /** The entry's record after the action. */
  readonly record: StoredRow | undefined;
  /** If this is set, the entry is set aside instead. An outdated entry's write proceeds if it changes nothing. */
  readonly doubt?: Doubt | undefined;
  /** Whether the write inserts a recorded row again. */
  readonly isAbsent?: boolean;
}

export interface PlanContext {
  readonly rules: ExpiryRules;
  readonly tables: readonly Table[];
  /** The recorded rows that cannot be found. */
  readonly absent: ReadonlyMap<Uuid, Absence>;
  /**
   * Why unchanged entries are planned too. In an upgrade, an unchanged entry needs only a record, because the
   * application may have edited or deleted its row on purpose.
   */
  readonly purpose?: "archive" | "comparison" | "upgrade" | undefined;
  /** The kinds whose entries may be archived without a row. */
  readonly allowingDeletedRows?: ReadonlySet<string>;
  /** The time on PostgreSQL's clock. */
  readonly nowMs: number;
}

/** Decides what to do with the row of a mapped entry. The function is pure. */
export const planRow = (context: PlanContext, member: Member): RowPlan => {
  const { entry, stored } = member;
  if (ownDecisionOf(member) === "kept") return leave(member);
  if (isKnown(entry) && entry.state === "live" && entry.row?.kind === member.kind)
    return planWrite(context, member, entry);
  if (stored?.archived) return leave(member);
  const isLost = entry.state === "absent" && !member.isPurged && !stored?.facts.expiry;
  if (!isLost) return planDeletion(context, member);
  // The record goes with the row, so that the entry is inserted again if it ever returns.
  return hasRow(stored) ? decide("missing", { member, action: "delete", record: undefined }) : leave(member);
};

const planWrite = (context: PlanContext, member: Member, entry: KnownEntry): RowPlan => {
  const { stored } = member;
  const isOlder = !!stored && mayBeOlder(entry, stored.version, 1_000 * context.nowMs);
  // A restore brings expired entries back, until retention deletes them again.
  if (isOlder && stored.archived && entry.changedMicros <= stored.version.changedMicros) return leave(member);
  const isUndeleted = !!stored && entry.writes.existence.micros > stored.version.changedMicros;
  const record = toRecord(context, member, !!stored?.archived && !isUndeleted);
  if (context.purpose === "upgrade" && !member.isChanged && !member.isSetAside)
    return { member, action: "leave", record };
  if (isCleanedUp(context, member)) return leave(member);
  const plan = { member, action: "write", record } as const;
  const absence = context.absent.get(entry.uuid);
  if (absence) return decide(absence, { ...plan, isAbsent: true });
  if (isOlder) return decide("outdated", plan);
  // The operator can give up an update that PostgreSQL does not accept.
  return stored && ownDecisionOf(member) === "keep" ? keep(member, stored) : plan;
};

/**
 * Returns whether the application has deleted the row of an unchanged entry, and the row stays deleted without a
 * decision. A full comparison reports such a row, because the operator may have started it to fill the table. So does
 * the archive, unless the table allows deleted rows, because the entry is the last copy of a row that was lost.
 */
export const isCleanedUp = ({ absent, allowingDeletedRows, purpose }: PlanContext, member: Member): boolean => {
  const { entry, isChanged, isSetAside, stored } = member;
  if (isChanged || absent.get(entry.uuid) !== "deleted") return false;
  if (stored?.archived) return true;
  if (purpose === "archive") return !!allowingDeletedRows?.has(member.kind as string);
  return purpose !== "comparison" && !isSetAside && findDecision(member) === undefined;
};

/** An entry that has changed to a kind without a table also loses its row. */
const planDeletion = (context: PlanContext, member: Member): RowPlan => {
  const { entry, stored } = member;
  const facts = { deletedMs: stored?.facts.deletedMs ?? context.nowMs };
  const record = { ...toRecord(context, member, false), facts };
  const plan = { member, action: hasRow(stored) ? "delete" : "leave", record } as const;
  if (stored && !hasRow(stored) && !stored.facts.expiry) return entry.state === "absent" ? leave(member) : plan;
  if (stored && isKnown(entry) && mayBeOlder(entry, stored.version, 1_000 * context.nowMs))
    return decide("outdated", plan);
  const decision = findDecision(member, (parent) => parent.entry.state !== "live");
  if (decision === "keep") return planArchiving(context, member) ?? plan;
  if (decision === "follow" || entry.state === "live") return plan;
  if (context.absent.get(entry.uuid) === "unlinked") return { ...plan, doubt: "unlinked" };
  // The deletion of a line can arrive before that of its order, which may be blocked or may be an expiry.
  if (entry.writes?.existence.origin === "arriving") return { ...plan, doubt: "incomplete" };
  const expiry = findExpiry(context.rules, member, context.nowMs);
  if (expiry) return { ...plan, doubt: expiry === "own" ? "expired" : "expired-elsewhere" };
  const mayBeLastCopy = !context.absent.has(entry.uuid) && mayBeUnseenExpiry(context.rules, member);
  return mayBeLastCopy ? { ...plan, doubt: "purged" } : plan;
};

/** Keeps the row of a deleted entry, with the tombstone's values if they are not older. */
const planArchiving = (context: PlanContext, member: Member): RowPlan | undefined => {
  const { entry, kind, stored } = member;
  const archived = stored && hasRow(stored) ? { ...stored, archived: true, facts: {} } : undefined;
  const writes = archived?.version.stamps?.flatMap(({ changes }) => changes) ?? [];
  const isCurrent = isKnown(entry) && writes.every(entry.writes.existence.includes);
  if (entry.row?.kind !== kind || !isCurrent || context.absent.has(entry.uuid))
    return archived && { member, action: "leave", record: archived };
  return { member, action: "write", record: toRecord(context, member, true) };
};

/** Applies an operator's decision to a doubtful plan. */
const decide = (doubt: Doubt, plan: RowPlan): RowPlan => {
  const { member } = plan;
  const decision = findDecision(member);
  if (decision === "keep" && member.stored) return keep(member, member.stored);
  return decision ? plan : { ...plan, doubt };
};

const keep = (member: Member, stored: StoredRow): RowPlan => {
  const facts = { ...stored.facts, decision: "kept", heldMicros: member.entry.changedMicros } as const;
  return { member, action: "leave", record: { ...stored, facts } };
};

const leave = (member: Member): RowPlan => ({ member, action: "leave", record: member.stored });

const toRecord = ({ nowMs, rules, tables }: PlanContext, member: Member, archived: boolean): StoredRow => {
  const { entry, stored } = member;
  const kind = member.kind as string;
  // A row that follows a restored node gives up the writes that the node has lost.
  const follows = findDecision(member) === "follow" && (member.isChanged || member.isSetAside);
  const before = follows ? undefined : stored?.version;
  return {
    uuid: entry.uuid,
    kind,
    archived,
    version: isKnown(entry) ? nextVersion(entry, before, 1_000 * nowMs) : purgedVersion((stored as StoredRow).version),
    facts: {
      parent: parentUuidOf(member),
      column: tables.find((table) => table.kind === kind)?.uuidColumn,
      dateMs: readDateMs(rules, entry),
      keepMs: rules.own.get(kind)?.keepMs,
    },
  };
};

/** Returns the record of an entry that is set aside. A deleted entry without a row needs one for its decision. */
export const toHeldRecord = ({ doubt, member, record }: RowPlan): StoredRow | undefined => {
  const expiry = doubt === "incomplete" && !member.stored ? "unknown" : doubt && EXPIRIES[doubt];
  const held = member.stored ?? (expiry && record);
  if (held === undefined) return undefined;
  const facts = {
    ...held.facts,
    parent: held.facts.parent ?? parentUuidOf(member),
    expiry: expiry ?? held.facts.expiry,
    heldMicros: member.entry.changedMicros,
    decision: ownDecisionOf(member),
  };
  return { ...held, facts };
};

const EXPIRIES: Partial<Record<Doubt, RowFacts["expiry"]>> = { expired: "own", "expired-elsewhere": "foreign" };
