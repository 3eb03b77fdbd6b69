import { type AttributeState, type EntryState, type LiveEntry, sameCreation, type Uuid } from "@concordat/crdt";
import { type EntryKind, KIND } from "../api/entry-kinds.js";
import { hasFollowed } from "../areas/area-notes.js";
import { fixedAttributeOf } from "../areas/fixed-kinds.js";
import { parentOf } from "../areas/parents.js";
import { ANY_CHANGE, CHANGED, type ChangeFlags, type RecordedChanges } from "../batch/change-flags.js";
import { readStepMode } from "../batch/commit-step.js";
import { planColumns } from "../constraint/column-plan.js";
import { planChecks } from "../constraint/violations.js";
import type { Constraints } from "../database/constraint-index.js";
import { isBookkeeping } from "../database/receipt.js";
import { kindOfEntry } from "../merge-type/visible-value.js";
import { cachedByPair } from "../runtime/cached-by-pair.js";
import { isUndisputedAttribute } from "../view/visible-conflicts.js";
import { currentIn, type FamilyTransaction } from "./family-writes.js";

/** Records what the writes of one transaction have changed. It describes states, and knows no commit step. */
export class WriteChanges implements RecordedChanges {
  readonly byEntry = new Map<Uuid, ChangeFlags>();
  all: ChangeFlags = 0;
  count = 0;

  /**
   * Records that `transaction` replaces the state of an entry with `after`.
   *
   * @param before the entry as the transaction has seen it so far.
   */
  observe(transaction: FamilyTransaction, uuid: Uuid, before: EntryState | undefined, after: EntryState): void {
    const changes = changesOf(transaction, before, after);
    this.byEntry.set(uuid, (this.byEntry.get(uuid) ?? 0) | changes);
    this.all |= changes;
    this.count += 1;
  }
}

const changesOf = (transaction: FamilyTransaction, before: EntryState | undefined, after: EntryState): ChangeFlags => {
  const { batch } = transaction;
  const { constraints } = batch.database.index;
  if (readStepMode() === "all" || constraints.former || after.conflictOf || batch.hasSeveralCreations(after.uuid))
    return ANY_CHANGE;
  if (after.kind !== "live") return before === undefined && isBookkeeping(after) ? NEW_RECEIPT : ANY_CHANGE;
  if (before === undefined) return changesOfCreation(transaction, after, constraints);
  const isSameEntry = before.kind === "live" && sameCreation(before, after);
  return isSameEntry ? changesOfEdit(transaction, before, after, constraints) : ANY_CHANGE;
};

/** A receipt is never live, so no rule of the schema applies to it. */
const NEW_RECEIPT: ChangeFlags = CHANGED.parts | CHANGED.counter | CHANGED.disputed;

const changesOfCreation = (transaction: FamilyTransaction, entry: LiveEntry, constraints: Constraints): ChangeFlags => {
  const { area, batch, changeId } = transaction;
  let changes = planFlags(constraints, kindOfEntry(entry.attributes, constraints)).ofCreation;
  for (const [name, state] of entry.attributes) changes |= flagsOfState(name, state, constraints);
  // A missing value is stored as a removal, which for an area is the marker of a move.
  const placed = area === undefined ? undefined : entry.attributes.get(area);
  if (placed && placed.register?.value === undefined) changes |= CHANGED.area;
  const reference = parentOf(batch.database, entry);
  if (reference === undefined) return changes;
  const parent = batch.isLoaded(reference.uuid) ? currentIn(transaction, reference.uuid) : undefined;
  const isPlaced = area !== undefined && parent?.kind === "live" && hasFollowed(entry, parent, area, changeId);
  return isPlaced ? changes : changes | CHANGED.parent;
};

const changesOfEdit = (
  { area, batch: { database } }: FamilyTransaction,
  before: LiveEntry,
  after: LiveEntry,
  constraints: Constraints,
): ChangeFlags => {
  const kind = kindOfEntry(after.attributes, constraints);
  const { byName } = planFlags(constraints, kind);
  const { isCertainlyValid } = planChecks(constraints, kind);
  const parent = parentOf(database, after);
  const fixed = fixedAttributeOf(database);
  let changes: ChangeFlags = parent ? CHANGED.child : 0;
  let kept = 0;
  for (const [name, has] of after.attributes) {
    const had = before.attributes.get(name);
    if (had) kept += 1;
    if (had === has) continue;
    if (name === KIND) return ANY_CHANGE;
    changes |= (byName.get(name) ?? 0) | flagsOfState(name, has, constraints);
    if (had) changes |= flagsOfState(name, had, constraints);
    if (!isCertainlyValid(name, had)) changes |= CHANGED.oldValue;
    if (!isCertainlyValid(name, has)) changes |= CHANGED.newValue;
    if (name === area || name === fixed) changes |= CHANGED.area;
    if (name === parent?.attribute) changes |= CHANGED.parent;
  }
  return kept === before.attributes.size ? changes : ANY_CHANGE;
};

const flagsOfState = (name: string, state: AttributeState, { merges }: Constraints): ChangeFlags =>
  (state.counter ? CHANGED.counter : 0) |
  (state.set || state.map ? CHANGED.parts : 0) |
  (isUndisputedAttribute(name, state, merges) ? 0 : CHANGED.disputed);

/** Compiles the flags that follow from the schema alone, for the entries of one kind. */
const planFlags = /* @__PURE__ */ cachedByPair((constraints: Constraints, kind: EntryKind | undefined) => {
  const byName = new Map<string, ChangeFlags>();
  // A default can give a new entry a unique value or a reference that the entry does not store.
  let ofCreation: ChangeFlags = CHANGED.creation;
  const add = (names: Iterable<string>, flag: ChangeFlags): void => {
    for (const name of names) {
      byName.set(name, (byName.get(name) ?? 0) | flag);
      ofCreation |= flag;
    }
  };
  const columns = planColumns(constraints.declared, kind);
  add(constraints.ruling, CHANGED.indexed);
  for (const use of ["unique", "reference"] as const)
    add([...constraints[use], ...columns[use].flatMap(({ inputs }) => inputs)], CHANGED[use]);
  return { byName, ofCreation };
});
