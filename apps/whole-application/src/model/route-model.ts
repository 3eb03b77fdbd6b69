import { mayRead, mayWrite, type Rights } from "./rights.js";
import { familyOf, findRow, PARENT, REFERENCES, type Row, type Rows } from "./row.js";
import { applyWrite, uniqueViolationOf, type Write, withDefaults } from "./write.js";

/** A note that a rule in `allows` forbids, or that a customer's validator does not accept. */
export interface Objection {
  readonly code: "not_allowed" | "entry_invalid";
  readonly note: string;
}

/** The circumstances in which a node receives a client's transaction. */
export interface RouteSetting {
  readonly rights: Rights;
  /** The rights of the node, if it is a site. */
  readonly site: Rights | undefined;
  /** Whether the node's schema declares the attribute `channel`. */
  readonly knowsChannel: boolean;
  /** Whether the route enforces `breaksEntryRule` and `breaksPaymentRule`. */
  readonly hasRules: boolean;
  /** A note that the node rejects for the moment. */
  readonly objection: Objection | undefined;
  /** Whether the route accepts a reference to an entry of which it has a tombstone. */
  readonly acceptsDeleted: boolean;
  /** Whether another node has confirmed the transaction, so that an earlier deletion may be the transaction's own. */
  readonly wasConfirmed: boolean;
  /** Returns whether some node has deleted an entry. */
  readonly mayHaveTombstone: (uuid: string) => boolean;
  /**
   * Returns whether the user had seen a row as it is now when they deleted it. It is `undefined` if that is unclear.
   */
  readonly hasSeen: (row: Row) => boolean | undefined;
}

/** What the route may do with a transaction. */
export interface Verdict {
  /** The rows if the transaction is accepted. */
  readonly rows: Rows;
  /** The rejection codes that have a cause. */
  readonly causes: ReadonlySet<string>;
  readonly mustReject: boolean;
}

/** The price that only the back office may set, and whose entries only the back office may delete. */
const RESERVED_CENTS = 400;

/**
 * The application's rules for a single entry. They protect the reserved price, and reject every seventh file. Pass
 * `undefined` for the missing side of a creation or a deletion.
 */
export const breaksEntryRule = (before: Row | undefined, after: Row | undefined): boolean => {
  if (after === undefined) return before?.fields.cents === RESERVED_CENTS;
  const { cents, image } = after.fields;
  const isUnwantedFile = typeof image === "string" && Number(image.replace(/\D/g, "")) % 7 === 0;
  return (
    (cents === RESERVED_CENTS && cents !== before?.fields.cents) || (isUnwantedFile && image !== before?.fields.image)
  );
};

/** The application's rule that reads another entry: a paid order gets no further lines. */
export const breaksPaymentRule = (before: Row | undefined, after: Row | undefined, order: Row | undefined): boolean =>
  after?.kind === "line" && after.fields.order !== before?.fields.order && order?.fields.status === "paid";

/**
 * Returns a client's writes in the order in which they take effect. The route deletes children at the commit, so a
 * later write can still reach an entry that the user did not know to be a child of the deleted entry.
 */
export const inOrderOfEffect = (rows: Rows, writes: readonly Write[]): readonly Write[] => {
  const isOutlived = ({ op, uuid }: Write, at: number): boolean => {
    const row = op === "delete" ? findRow(rows, uuid) : undefined;
    const children = row ? familyOf(rows, row).slice(1) : [];
    const reached = writes.slice(at + 1).flatMap((later) => [later.uuid, ...Object.values(later.fields)]);
    return reached.some((one) => findRow(children, one));
  };
  const postponed = writes.filter(isOutlived);
  return postponed.length === 0 ? writes : [...writes.filter((write) => !postponed.includes(write)), ...postponed];
};

/** Predicts the route's answer to a transaction that the node has not applied before. */
export const judgeTransaction = (before: Rows, writes: readonly Write[], setting: RouteSetting): Verdict => {
  const verdict = judgeWrites(before, writes, setting);
  if (!isSecondVoid(before, writes)) return verdict;
  const causes = new Set([...verdict.causes, "entry_not_found"]);
  return { ...verdict, causes, mustReject: verdict.mustReject || !setting.wasConfirmed };
};

const judgeWrites = (before: Rows, writes: readonly Write[], setting: RouteSetting): Verdict => {
  const ordered = inOrderOfEffect(before, writes);
  const verdict = judgeInOrder(before, ordered, setting);
  if (ordered === writes) return verdict;
  // The deletion itself is still checked before the later writes.
  const deletions = writes.filter(({ op }) => op === "delete");
  return { ...verdict, causes: new Set([...verdict.causes, ...judgeInOrder(before, deletions, setting).causes]) };
};

const judgeInOrder = (before: Rows, writes: readonly Write[], setting: RouteSetting): Verdict => {
  const causes = new Set<string>();
  let rows = before;
  let hasForbiddenCascade = false;
  const isGuarded = writes.some((write) => write.isGuarded);
  /** Returns whether the user had seen each of the rows that are missing from `after`. */
  const sightingsBefore = (after: Rows): (boolean | undefined)[] =>
    isGuarded ? before.filter(({ uuid }) => !findRow(after, uuid)).map(setting.hasSeen) : [];
  for (const write of writes) {
    const old = findRow(rows, write.uuid);
    const isRepeated = write.op === "create" ? old !== undefined : write.op === "delete" && old === undefined;
    if (setting.acceptsDeleted && setting.mayHaveTombstone(write.uuid) && countsOnDeleted(rows, writes, write)) {
      // The node may lack the tombstone.
      causes.add("entry_not_found");
      continue;
    }
    const isKindAllowed = setting.rights.kinds.includes(write.kind);
    if (isRepeated && isKindAllowed) {
      // A repeated deletion succeeds only while the node has a tombstone that the user may read.
      if (write.op === "delete") causes.add("entry_not_found");
      continue;
    }
    // A repeated creation does not revive a deleted entry, so later writes of the transaction may miss that entry.
    if (write.op === "create" && setting.mayHaveTombstone(write.uuid) && write !== writes.at(-1))
      causes.add("entry_not_found");
    const after = applyWrite(rows, write, setting.site);
    const codes = isKindAllowed ? [...causesOf(rows, after, write, setting)] : ["not_allowed"];
    // The target may have been purged, or may have been deleted in an area that the user cannot read.
    if (setting.acceptsDeleted && missingTargetsOf(rows, write).length > 0) causes.add("entry_not_found");
    // The route checks the cascades last, so a later write can fail first.
    hasForbiddenCascade ||= isCascadeForbidden(rows, after, write, setting);
    if (hasForbiddenCascade) causes.add("not_allowed");
    if (codes.length > 0) {
      // The check of a deletion can fail before this write does.
      if (sightingsBefore(after).some((hasSeen) => !hasSeen)) causes.add("version_mismatch");
      return { rows, causes: new Set([...causes, ...codes]), mustReject: true };
    }
    rows = after;
  }
  const sightings = sightingsBefore(rows);
  if (sightings.some((hasSeen) => !hasSeen)) causes.add("version_mismatch");
  // The rule may also see an entry as it was before the transaction.
  if (setting.hasRules && before.some((row) => breaksEntryRule(row, findRow(rows, row.uuid))))
    causes.add("not_allowed");
  const violation = uniqueViolationOf(before, rows, writes);
  if (violation) causes.add("unique_violation");
  return { rows, causes, mustReject: hasForbiddenCascade || violation === "certain" || sightings.includes(false) };
};

/** Returns whether a write only increments an absent entry, to which a new entry of the same transaction refers. */
export const countsOnDeleted = (rows: Rows, writes: readonly Write[], write: Write): boolean => {
  const { addedTags, fields, op, removedTags, uuid } = write;
  const onlyCounts = op === "modify" && Object.keys(fields).length + addedTags.length + removedTags.length === 0;
  return onlyCounts && writes.some((one) => one.op === "create" && missingTargetsOf(rows, one).includes(uuid));
};

/** Returns whether a transaction deletes an entry that is already gone, and also creates an entry or counts. */
const isSecondVoid = (rows: Rows, writes: readonly Write[]): boolean => {
  const created = writes.filter(({ op }) => op === "create").map(({ uuid }) => uuid);
  const isGone = ({ isGuarded, op, uuid }: Write): boolean =>
    op === "delete" && isGuarded === true && !findRow(rows, uuid) && !created.includes(uuid);
  // A count is recorded in its counter, even if it confirms the number.
  const changesCounter = ({ count, increment }: Write): boolean => increment !== 0 || count !== undefined;
  return writes.some(isGone) && (created.length > 0 || writes.some(changesCounter));
};

/** Returns the absent entries to which a write refers, apart from a parent. */
const missingTargetsOf = (rows: Rows, { fields, kind }: Write): unknown[] =>
  Object.entries(fields).flatMap(([name, target]) =>
    name in REFERENCES && name !== PARENT[kind] && target !== undefined && !findRow(rows, target) ? [target] : [],
  );

function* causesOf(before: Rows, after: Rows, write: Write, setting: RouteSetting): Generator<string> {
  const { rights } = setting;
  const [old, written] = [findRow(before, write.uuid), findRow(after, write.uuid)];
  if (write.op !== "create" && !mayRead(rights, old)) return yield "entry_not_found";
  if (!write.isCondition && old && !mayWrite(rights, old)) return yield "area_not_writable";
  if ("channel" in write.fields && !setting.knowsChannel) yield "invalid_change";
  const [seen, wanted] = [withDefaults(write.kind, write.seen ?? {}), withDefaults(write.kind, write.fields)];
  for (const [name, value] of Object.entries(write.fields)) {
    const current = old?.fields[name];
    if (old && current !== seen[name] && current !== wanted[name]) yield "version_mismatch";
    const isNewReference = name in REFERENCES && value !== undefined && value !== current;
    const mayBeDeleted = setting.acceptsDeleted && missingTargetsOf(before, write).includes(value);
    if (isNewReference && !mayBeDeleted && !mayRead(rights, findRow(before, value))) yield "entry_not_found";
  }
  if (write.isCondition) return;
  if (setting.objection && setting.objection.note === write.fields.note) yield setting.objection.code;
  const order = findRow(after, written?.fields.order);
  if (setting.hasRules && breaksPaymentRule(old, written, order)) yield "not_allowed";
  if (written && !mayWrite(rights, written)) yield "area_not_writable";
  if (setting.hasRules && breaksEntryRule(old, written)) yield "not_allowed";
}

const isCascadeForbidden = (before: Rows, after: Rows, write: Write, { hasRules, rights }: RouteSetting): boolean => {
  const old = findRow(before, write.uuid);
  const children = old && !write.isCondition ? familyOf(before, old).slice(1) : [];
  return children.some((child) => {
    const now = findRow(after, child.uuid);
    return (now !== child && !mayWrite(rights, child)) || (hasRules && breaksEntryRule(child, now));
  });
};
