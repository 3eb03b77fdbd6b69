import { type Attributes, type Replica, SILENT_LOG } from "@concordat/replica";
import { internalsOf, processWarnings } from "@concordat/replica/internal";
import { kindsInForce } from "@concordat/replica/sync";

/** The kinds that have been checked on each node. All rows of a kind should have the same keys. */
const checkedKinds = new WeakMap<Replica, Set<string>>();

/** Warns once if a published kind has attributes that its row lacks, because only the entry has their values. */
export const warnOfUnpublished = (
  db: Replica,
  row: { readonly kind: string; readonly attributes: Attributes },
): void => {
  const { kind } = row;
  const checked = checkedKinds.get(db) ?? new Set();
  if (checked.has(kind)) return;
  checkedKinds.set(db, checked.add(kind));
  const internals = internalsOf(db);
  const declared = [...(kindsInForce(db).byName.get(kind)?.attributes.values() ?? [])];
  // A child gets its area from its parent again.
  const inherited = declared.some(({ rules }) => rules.belongs) ? (internals.areaAttribute() ?? "area") : undefined;
  const attributes = declared
    .filter(({ name, stored }) => !Object.hasOwn(row.attributes, name) && stored !== inherited)
    .map(({ name }) => name);
  if (attributes.length === 0) return;
  const log = internals.log === SILENT_LOG ? processWarnings : internals.log;
  log.warn(
    "bridge_unpublished_attributes",
    `The view published has no key for ${attributes.map((name) => `"${name}"`).join(", ")} of the kind "${kind}". If a row leaves the view even briefly, its entry is deleted, and loses those values. Keep such values in a kind that is not published, or reload the tables in one transaction.`,
    { kind, attributes },
  );
};
