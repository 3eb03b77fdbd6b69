import type { EntryKinds, Kinds } from "../api/entry-kinds.js";
import type { Database } from "../database/database.js";
import type { RuleList } from "../database/rule-list.js";
import { cachedByPair } from "../runtime/cached-by-pair.js";
import { readAreaRules } from "./fixed-kinds.js";

/**
 * Returns the kinds whose entries an application may move in a cluster with sites. Such a kind, or one of its
 * ancestors, declares `fixed: false` on the area `attribute`, either in the shared schema or in this node's
 * application.
 */
export const movableKindsOf = ({ index, rules }: Database, attribute: string): ReadonlySet<string> => {
  const schemas = schemasOf(rules, index.constraints.declared);
  return new Set(schemas.flatMap((kinds) => Object.keys(kinds).filter((kind) => isMovable(kinds, kind, attribute))));
};

const schemasOf = /* @__PURE__ */ cachedByPair((list: RuleList, kinds: EntryKinds): readonly Kinds[] => {
  const own = [...kinds.byName.values()].map(({ name, attributes, targets }) => {
    const declared = [...attributes.values()].map(({ name, rules, stored }) => [
      stored,
      { belongs: rules.belongs, fixed: rules.fixed, reference: targets.get(name) },
    ]);
    return [name, Object.fromEntries(declared)];
  });
  return [readAreaRules(list), Object.fromEntries(own)];
});

const isMovable = (kinds: Kinds, kind: string, attribute: string): boolean => {
  const ancestry = new Set([kind]);
  for (const ancestor of ancestry)
    for (const [stored, { belongs, fixed, reference }] of Object.entries(kinds[ancestor] ?? {})) {
      if (stored === attribute && fixed === false) return true;
      if (belongs && reference) ancestry.add(reference);
    }
  return false;
};
