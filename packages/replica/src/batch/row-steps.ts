import type { EntryState, Uuid } from "@concordat/crdt";
import { changedNames } from "../constraint/column-plan.js";
import { keepsRowsOf } from "../constraint/keeps-rows.js";
import type { CommitBuilder } from "../database/commit-builder.js";
import type { Constraints } from "../database/constraint-index.js";
import { counterBaseOperations } from "../database/counter-base.js";
import { conflictOperation, purgeOperations, type RowChanges } from "../view/derived-rows.js";
import { hasConflicts, isPlainUnder } from "../view/visible-conflicts.js";
import { ANY_CHANGE, CHANGED, type ChangeFlags } from "./change-flags.js";
import { COMMIT_STEPS, type CommitStep, declareStep, expectNoFinding } from "./commit-step.js";

/** The write to one creation, and where its derived rows go. */
export interface RowWrite {
  readonly builder: CommitBuilder;
  readonly rows: RowChanges;
  readonly uuid: Uuid;
  readonly before: EntryState | undefined;
  readonly after: EntryState | undefined;
}

interface RowStep extends CommitStep {
  readonly run: (write: RowWrite) => void;
}

/** The rows that each creation of a UUID has. */
export const CREATION_ROWS: readonly RowStep[] = [
  declareStep<RowStep>({
    name: "purge row",
    concerns: CHANGED.parts,
    run: ({ after, before, builder, uuid }) => builder.addOperations(purgeOperations(uuid, before, after)),
  }),
  declareStep<RowStep>({
    name: "counter bases",
    concerns: CHANGED.counter,
    run: ({ after, before, builder, uuid }) =>
      builder.addOperations(counterBaseOperations(builder.database, uuid, before, after)),
  }),
];

/** The rows of a UUID with a single creation. If a UUID has several, its combined entry has the further rows. */
export const ENTRY_ROWS: readonly RowStep[] = [
  ...CREATION_ROWS,
  declareStep<RowStep>({
    name: "conflict row",
    concerns: CHANGED.disputed,
    run: ({ after, before, builder, uuid }) => {
      const { merges } = builder.database.index.constraints;
      const has = hasConflicts(after, merges);
      if (has !== hasConflicts(before, merges)) builder.addOperations([conflictOperation(uuid, has)]);
    },
  }),
  declareStep<RowStep>({
    name: "index rows",
    concerns: CHANGED.creation | CHANGED.indexed,
    run: ({ after, before, rows, uuid }) => rows.replaceIndexRows(uuid, before, after),
  }),
  // A transaction has validated its new entries.
  declareStep<RowStep>({
    name: "invalid row",
    concerns: CHANGED.oldValue | CHANGED.newValue,
    run: ({ after, before, rows, uuid }) => rows.replaceInvalidRow(uuid, before, after),
  }),
];

/** Writes the derived rows of the `steps` that `changes` concern. */
export const writeRows = (steps: readonly RowStep[], write: RowWrite, changes: ChangeFlags): void => {
  for (const step of steps)
    if (changes & step.concerns) step.run(write);
    else if (COMMIT_STEPS.mode === "assert") expectNoRows(step, write);
};

const expectNoRows = (step: RowStep, write: RowWrite): void =>
  void expectNoFinding(
    step,
    () => write.builder.rowCount + write.rows.sharedChangeCount,
    () => void step.run(write),
  );

/** Returns the flags that the row steps need for a write that no transaction has observed, such as a merge. */
export const changesBetween = (
  before: EntryState | undefined,
  after: EntryState | undefined,
  constraints: Constraints,
): ChangeFlags => {
  const { merges } = constraints;
  let changes = ANY_CHANGE;
  if ((!before || isPlainUnder(before, merges)) && (!after || isPlainUnder(after, merges)))
    changes &= ~(CHANGED.parts | CHANGED.counter | CHANGED.disputed);
  if (before?.kind !== "live" || after?.kind !== "live") return changes;
  for (const name of changedNames(before, after))
    if (!keepsRowsOf(constraints, name, before.attributes.get(name), after.attributes.get(name))) return changes;
  return changes & ~(CHANGED.creation | CHANGED.indexed | CHANGED.oldValue | CHANGED.newValue);
};
