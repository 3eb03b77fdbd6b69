import { type EntryKinds, findFixedAttribute, KIND, type KindAttribute, type Kinds } from "../api/entry-kinds.js";
import { ReplicaError } from "../api/replica-error.js";
import type { Database } from "../database/database.js";
import { jsonRow } from "../database/meta.js";
import type { Declared, RuleList } from "../database/rule-list.js";

/**
 * The kinds that declare or inherit a fixed area, each with the stored name of the area attribute. The key `undefined`
 * represents entries without a kind.
 */
export type FixedKinds = ReadonlyMap<string | undefined, string>;

/** A kind whose area the shared schema fixes, or has fixed until `removedAtMicros`. */
export interface WatchedKind {
  readonly kind: string;
  readonly attribute: string;
  readonly removedAtMicros?: number;
}

export const WATCHED_KINDS = jsonRow<readonly WatchedKind[]>("fixed-kinds");

const CACHE = new WeakMap<RuleList, { readonly declared: EntryKinds; readonly fixed: FixedKinds }>();

/**
 * Returns the kinds whose area is fixed on this node. The application's own declarations count as well as the shared
 * schema, so that an old backup cannot lift a rule on which the application relies.
 */
export const fixedKindsOf = ({ index, rules }: Pick<Database, "index" | "rules">): FixedKinds => {
  const { declared } = index.constraints;
  const cached = CACHE.get(rules);
  if (cached?.declared === declared) return cached.fixed;
  const fixed = readFixedKinds(rules);
  for (const { fixedAttribute, isUnnamed, name } of declared.byName.values()) {
    if (fixedAttribute === undefined) continue;
    fixed.set(name, fixedAttribute);
    if (isUnnamed) fixed.set(undefined, fixedAttribute);
  }
  CACHE.set(rules, { declared, fixed });
  return fixed;
};

/** Returns the area attribute that the `fixed` rules name, or `undefined` if no kind has a fixed area. */
export const fixedAttributeOf = (database: Database): string | undefined =>
  fixedKindsOf(database).values().next().value;

/** Returns the attributes of the shared schema that declare `fixed` or `belongs`, by kind and by stored name. */
export const readAreaRules = (list: RuleList): Kinds => {
  const kinds: Record<string, Record<string, KindAttribute>> = Object.create(null);
  for (const [ruleName, [, , rules]] of sortedRules(list)) {
    const [kind = "", attribute = ""] = ruleName.split("\0");
    if (kind !== "" && (rules.fixed !== undefined || rules.belongs))
      kinds[kind] = { ...kinds[kind], [attribute]: rules };
  }
  return kinds;
};

const sortedRules = (list: RuleList) => Object.entries(list).sort(([a], [b]) => (a < b ? -1 : 1));

/** Returns the kinds whose area the shared schema fixes. */
export const readFixedKinds = (list: RuleList): Map<string | undefined, string> => {
  const kinds = readAreaRules(list);
  let unnamed: { readonly kind: string; readonly atMicros: number } | undefined;
  for (const [ruleName, [atMicros, , rules]] of sortedRules(list)) {
    const [kind = "", attribute = ""] = ruleName.split("\0");
    if (kind !== "" && attribute === KIND && rules.default === kind && atMicros > (unnamed?.atMicros ?? -1))
      unnamed = { kind, atMicros };
  }
  const fixed = new Map<string | undefined, string>();
  for (const kind of Object.keys(kinds)) {
    const attribute = findFixedAttribute(kinds, kind);
    if (attribute === undefined) continue;
    fixed.set(kind, attribute);
    if (kind === unnamed?.kind) fixed.set(undefined, attribute);
  }
  return fixed;
};

/** Returns the kinds whose area is fixed in `before`, but not in `after`. */
export const listUnfixedKinds = (before: RuleList, after: RuleList): string[] => {
  const kept = readFixedKinds(after);
  return [...readFixedKinds(before).keys()].flatMap((kind) => (kind === undefined || kept.has(kind) ? [] : kind));
};

/** @throws ReplicaError `invalid_schema` if `declared` has the rule `fixed` on another attribute than `area`. */
export const expectFixedOnlyOn = (area: string, declared: Declared): void => {
  for (const [ruleName, { fixed, name }] of Object.entries(declared)) {
    const [kind, stored] = ruleName.split("\0");
    if (!fixed || stored === area) continue;
    throw new ReplicaError(
      "invalid_schema",
      `Invalid kind ${JSON.stringify(kind)}: fixed can only be declared for the area attribute ${JSON.stringify(area)}, ` +
        `not for ${JSON.stringify(name ?? stored)}. Remove the rule. If ${JSON.stringify(stored)} is meant to store the ` +
        "area, name it in the option `area`, or in `area_attribute` in server.toml.",
    );
  }
};
