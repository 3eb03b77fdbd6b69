import type { LiveEntry } from "@concordat/crdt";
import type { Violation } from "../api/conflict.js";
import { nameInKind } from "../api/entry-kinds.js";
import { isSameGiven } from "../api/same-given.js";
import { rulesOf } from "../api/schema.js";
import { violationText } from "../constraint/violations.js";
import { writtenProblems } from "../constraint/written-problems.js";
import { kindOfEntry, visibleValue } from "../merge-type/visible-value.js";
import type { EntryTransaction } from "./entry-transaction.js";

/**
 * Warns about each edit of an already invalid attribute that a client would reject. A node stores such an edit even
 * with `strict`, because released applications may rely on that.
 */
export const warnOfInvalidEdits = (
  { adopted, constraints, mistakes }: EntryTransaction,
  before: LiveEntry,
  after: LiveEntry,
  violations: readonly Violation[],
): void => {
  if (mistakes === undefined || adopted.has(after.uuid)) return;
  const kind = kindOfEntry(after.attributes, constraints);
  for (const name of new Set(violations.map(({ attribute }) => attribute))) {
    const [had, written] = [before, after].map(({ attributes }) => {
      const state = attributes.get(name);
      return state && visibleValue(state, constraints.merges.get(name));
    });
    if (had === written || isSameGiven(had, written)) continue;
    const declared = kind?.byStored.get(name) ?? { rules: rulesOf(constraints.schema, name) ?? {}, default: undefined };
    const [problem] = writtenProblems(had, written, declared);
    if (problem === undefined) continue;
    const attribute = nameInKind(kind, name);
    const message = `Invalid edit of entry ${after.uuid}: ${violationText({ attribute, message: problem })}. The edit is accepted only because the attribute was already invalid. Write a valid value.`;
    mistakes.warn({ name: "invalid_edit", kind: kind?.name, attribute, message });
  }
};
