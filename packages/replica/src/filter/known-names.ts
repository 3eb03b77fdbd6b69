import type { EntryKind } from "../api/entry-kinds.js";
import { ReplicaError } from "../api/replica-error.js";
import { isUndeclared, type NameScope } from "../constraint/declared-names.js";
import { unknownAttribute } from "../query/parsed-query.js";
import type { QueryContext } from "../query/query-context.js";
import { type FilterCondition, leavesOf, requiredParts, selectsKind } from "./filter-condition.js";
import { FilteredQuery } from "./filtered-query.js";
import { attributeNamed, attributesOfName } from "./named-values.js";
import { selectedKinds, targetKinds } from "./resolve-filter.js";

/**
 * Rejects a misspelled name, whose negation would match every entry. As in a write, a name is unknown if the filter
 * selects a closed kind, no version of the schema has declared the name, and no entry of the kind has it.
 *
 * @param others the names that totals use.
 * @throws ReplicaError `invalid_argument`.
 */
export const expectKnownNames = async (
  context: QueryContext,
  scope: NameScope,
  condition: FilterCondition | undefined,
  of: EntryKind | undefined,
  others: readonly string[] = [],
): Promise<void> => {
  const { constraints } = context.database.index;
  const leaves = leavesOf(condition);
  const [kind] = of || requiredParts(condition).some(selectsKind) ? selectedKinds(condition, constraints, of) : [];
  const names = leaves.flatMap((leaf) =>
    "name" in leaf ? leaf.name : leaf.kind === "search" ? (leaf.searchIn ?? []) : [],
  );
  for (const name of new Set([...names, ...others])) {
    const isUnknown = (own: string): boolean => !!kind && !kind.attributes.has(own) && isUndeclared(scope, kind, own);
    if (!kind || !attributesOfName(name).every(isUnknown)) continue;
    const withName = await FilteredQuery.open(context, kind, { kind: "present", name }, false);
    if (await withName.isEmpty()) throw unknownAttribute(kind, name, "invalid_argument");
  }
  for (const name of new Set(names)) {
    const reference = referenceInPath(name, selectedKinds(condition, constraints, of));
    const withName = reference && (await FilteredQuery.open(context, of, { kind: "present", name }, false));
    if (withName && (await withName.isEmpty()))
      throw new ReplicaError(
        "invalid_argument",
        `Cannot filter by ${JSON.stringify(name)}, because a dot does not follow a reference. Put the condition in brackets, as in ${reference}[${name.slice(reference.length + 1)} pr].`,
      );
  }
  for (const leaf of leaves) {
    if (leaf.kind !== "reference") continue;
    const [target, another] = targetKinds(constraints, of ?? kind, leaf.name);
    if (another === undefined) await expectKnownNames(context, scope, leaf.target, target);
  }
};

/** Returns the start of a path if every declaration of the path or of its parts is a reference with that name. */
const referenceInPath = (name: string, kinds: readonly EntryKind[]): string | undefined => {
  const declarations = attributesOfName(name).flatMap((own) =>
    kinds
      .flatMap((kind) => attributeNamed(kind, own) ?? [])
      .map(({ rules }) => ({ own, isReference: rules.reference && own !== name })),
  );
  return declarations.every(({ isReference }) => isReference) ? declarations[0]?.own : undefined;
};
