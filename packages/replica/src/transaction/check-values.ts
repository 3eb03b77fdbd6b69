import { compareChangeIds, type EntryState, isRestoredBy, type Uuid, undeletedEntry } from "@concordat/crdt";
import { pairOfColumn } from "../api/column.js";
import type { Violation } from "../api/conflict.js";
import { nameInKind } from "../api/entry-kinds.js";
import { ReplicaError } from "../api/replica-error.js";
import { CHANGED } from "../batch/change-flags.js";
import { declareStep } from "../batch/commit-step.js";
import { changedExcerpts } from "../constraint/changed-excerpts.js";
import { ruledAttribute } from "../constraint/constraints.js";
import { referencesOf } from "../constraint/ruled-values.js";
import { violationsOf, violationText } from "../constraint/violations.js";
import { kindOfEntry } from "../merge-type/visible-value.js";
import { inTurns } from "../runtime/in-turns.js";
import { type Problems, runEntryStep } from "./entry-steps.js";
import type { EntryTransaction } from "./entry-transaction.js";
import { expectValidEdits, withoutPreservedValues } from "./invalid-edits.js";

const VALUES = declareStep({ name: "values", concerns: CHANGED.creation | CHANGED.newValue });

/** Checks the values against the schema. An invalid entry may stay invalid, but must not gain new violations. */
export const checkValues = (transaction: EntryTransaction, problems: Problems): Promise<void> | undefined =>
  runEntryStep(VALUES, transaction, problems.count, (uuids) =>
    inTurns(transaction.database.store, uuids, (uuid) => {
      const state = transaction.written.get(uuid) as EntryState;
      try {
        expectValidValues(transaction, state.uuid, state);
      } catch (error) {
        problems.addThrown(state.conflictOf ?? state.uuid, error);
      }
    }),
  );

const expectValidValues = (transaction: EntryTransaction, uuid: Uuid, state: EntryState): void => {
  const { batch, constraints } = transaction;
  const held = batch.visible(uuid);
  // A restored entry is not treated as new, so it may keep the schema violations that it had before its deletion.
  const before = held?.kind === "tombstone" && isRestoredBy(state, transaction.changeId) ? undeletedEntry(held) : held;
  const [had, has] = changedExcerpts(before, state, constraints, "violations");
  const found = violationsOf(has, constraints, had);
  if (found.length === 0) return;
  const known = new Set(violationsOf(before, constraints).map(({ attribute }) => attribute));
  const own = withoutPreservedValues(transaction, before, state, found);
  const caused = own === state ? found : violationsOf(own, constraints, before);
  const added = caused.find(({ attribute }) => !known.has(attribute));
  if (added) throw invalidEntry(transaction, uuid, added);
  if (before?.kind === "live" && state.kind === "live") expectValidEdits(transaction, before, state, found);
};

const TARGETS = declareStep({ name: "targets", concerns: CHANGED.reference });

/**
 * Checks that each new reference points to an entry of the declared kind. A missing target is allowed, because it may
 * arrive later.
 */
export const checkTargets = (transaction: EntryTransaction, problems: Problems): Promise<void> | undefined => {
  const { entryKinds, referring } = transaction.constraints;
  if (entryKinds === undefined || referring.length === 0) return undefined;
  return runEntryStep(TARGETS, transaction, problems.count, (uuids) => checkTargetsOf(transaction, uuids, problems));
};

const checkTargetsOf = async (
  transaction: EntryTransaction,
  uuids: readonly Uuid[],
  problems: Problems,
): Promise<void> => {
  const { batch, changeId, constraints, written } = transaction;
  const { store } = batch.database;
  const references: { readonly uuid: Uuid; readonly attribute: string; readonly target: Uuid }[] = [];
  const collecting = inTurns(store, uuids, (uuid) => {
    const [, changed] = changedExcerpts(batch.visible(uuid), written.get(uuid), constraints, "rows");
    for (const { attribute, target, changeId: writtenAt } of referencesOf(changed, constraints))
      if (target && compareChangeIds(writtenAt, changeId) === 0) references.push({ uuid, attribute, target });
  });
  if (collecting) await collecting;
  const missing = references.map(({ target }) => target).filter((target) => !batch.isLoaded(target));
  if (missing.length > 0) await batch.load(missing);
  return inTurns(store, references, ({ uuid, attribute, target }) => {
    const state = written.get(batch.nameOf(target)) ?? batch.visible(target);
    const [kind, own] = pairOfColumn(attribute);
    const wanted = constraints.entryKinds?.byName.get(kind)?.targets.get(own);
    if (state?.kind !== "live" || wanted === undefined) return;
    if (kindOfEntry(state.attributes, constraints)?.name === wanted) return;
    const message = `must refer to an entry of the kind ${wanted}, but ${target} is of another kind`;
    problems.add(
      uuid,
      invalidEntry(transaction, uuid, { attribute: ruledAttribute(attribute, constraints).name, message }),
    );
  });
};

const invalidEntry = ({ writers }: EntryTransaction, entry: Uuid, { attribute, message }: Violation): ReplicaError => {
  const name = nameInKind(writers.get(entry), attribute);
  const problem = violationText({ attribute: name, message });
  return new ReplicaError("entry_invalid", `Invalid entry ${entry}: ${problem}.`, { entry, attribute: name });
};
