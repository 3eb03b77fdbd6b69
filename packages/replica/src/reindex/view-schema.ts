import type { UniquePolicy } from "@concordat/crdt";
import type { Operation } from "@concordat/storage";
import { isDefinedKind } from "../api/merge-kind.js";
import type { Constraints } from "../database/constraint-index.js";
import { jsonRow, ROWS_DESCRIPTION } from "../database/meta.js";

/** The parts of a schema that affect how readers see existing entries. */
export interface ViewSchema {
  /** The attributes whose duplicate values are hidden. Only releases up to 1.5 hide them. */
  readonly unique: readonly string[];
  readonly reference: readonly string[];
  readonly uniquePolicy: UniquePolicy;
  /** The merge type of each attribute that is not a register. */
  readonly kinds: readonly (readonly [attribute: string, kind: string])[];
}

/** Stores the schema under which readers of the change feed have seen the entries. */
export const VIEWS = jsonRow<ViewSchema>("shown-by");

/**
 * Returns the operations that mark `constraints` as applied, both to the index rows and to the entries that readers
 * see.
 */
export const appliedOperations = (constraints: Constraints): Operation[] => [
  ROWS_DESCRIPTION.write(constraints.description),
  VIEWS.write(viewSchemaOf(constraints)),
];

export const viewSchemaOf = ({ hiding, uniquePolicy, merges }: Constraints): ViewSchema => ({
  unique: [],
  reference: hiding,
  uniquePolicy,
  kinds: [...merges].map(([attribute, kind]) => [attribute, isDefinedKind(kind) ? kind.name : kind]),
});

/** Returns the attributes whose visible values may differ after a schema change. */
export const reinterpretedAttributes = (before: ViewSchema, after: ViewSchema): ReadonlySet<string> => {
  const ruleOf = ({ unique, reference, uniquePolicy, kinds }: ViewSchema, name: string): string =>
    JSON.stringify([unique.includes(name) && uniquePolicy, reference.includes(name), new Map(kinds).get(name)]);
  const names = [before, after].flatMap(({ unique, reference, kinds }) => [
    ...unique,
    ...reference,
    ...kinds.map(([name]) => name),
  ]);
  return new Set(names.filter((name) => ruleOf(before, name) !== ruleOf(after, name)));
};
