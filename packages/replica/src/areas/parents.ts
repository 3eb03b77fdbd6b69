import type { ChangeId, EntryState, Uuid } from "@concordat/crdt";
import type { EntryKind, EntryKinds } from "../api/entry-kinds.js";
import { KIND } from "../api/entry-kinds.js";
import { AREA } from "../api/site.js";
import { readUuid } from "../constraint/encoded-uuid.js";
import type { Database } from "../database/database.js";
import { nameOfRule, type RuleList } from "../database/rule-list.js";
import { kindValueOf } from "../merge-type/visible-value.js";

/** A `belongs` rule: the reference that points from each entry of a kind to its parent. */
export interface ParentRule {
  /** The stored name of the reference. */
  readonly attribute: string;
  /** Whether a child is deleted together with its parent. */
  readonly cascades: boolean;
}

/** The `belongs` rules by kind. The key `undefined` represents entries without a kind. */
export type ParentRules = ReadonlyMap<string | undefined, ParentRule>;

/** The parent that an entry refers to, whether or not this node has the parent. */
export interface Parent extends ParentRule {
  readonly uuid: Uuid;
  /** The change that wrote the reference. */
  readonly changeId: ChangeId;
}

const RULES_BY_LIST = new WeakMap<RuleList, ParentRules>();

/**
 * Returns the `belongs` rules in the shared schema. The kinds that the local application declares are ignored, because
 * two nodes that disagreed about an entry's parent would move the entry back and forth.
 */
export const parentRulesOf = ({ rules }: Pick<Database, "rules">): ParentRules => {
  return RULES_BY_LIST.getOrInsertComputed(rules, readParentRules);
};

/** Returns the `belongs` rule for entries of the given `kind`. */
export const parentRuleFor = (database: Database, kind: unknown): ParentRule | undefined =>
  kind === undefined || typeof kind === "string" ? parentRulesOf(database).get(kind) : undefined;

/** Returns whether entries of the given `kind` can have children that are deleted with them. */
export const hasCascadingChildren = (database: Database, kind: unknown): boolean =>
  [...parentRulesOf(database)].some(([child, { attribute, cascades }]) => {
    const target = child === undefined ? undefined : database.rules[nameOfRule(child, attribute)]?.[2].reference;
    return cascades && child !== undefined && (typeof target !== "string" || kind === undefined || target === kind);
  });

/** Returns the parent that `entry` refers to. A deleted entry has no parent. */
export const parentOf = (database: Database, entry: EntryState | undefined): Parent | undefined => {
  if (entry?.kind !== "live") return undefined;
  const rules = parentRulesOf(database);
  if (rules.size === 0) return undefined;
  const rule = rules.get(kindValueOf(entry.attributes.get(KIND), undefined) as string | undefined);
  const reference = rule && entry.attributes.get(rule.attribute)?.register;
  const uuid = reference?.value && readUuid(reference.value);
  if (!rule || !reference || !uuid) return undefined;
  return { uuid, changeId: reference.changeId, attribute: rule.attribute, cascades: rule.cascades };
};

/**
 * Extracts the `belongs` rules as `schemaOfRules` does. If a kind has several such rules, the one whose attribute name
 * sorts first is used. Entries without a kind use the rule of the kind that was most recently declared as `unnamed`.
 */
const readParentRules = (list: RuleList): ParentRules => {
  const byKind = new Map<string | undefined, ParentRule>();
  let unnamed: { readonly kind: string; readonly atMicros: number } | undefined;
  for (const [ruleName, [atMicros, , rules]] of Object.entries(list).sort(([a], [b]) => (a < b ? -1 : 1))) {
    const end = ruleName.indexOf("\0");
    const [kind, attribute] = [ruleName.slice(0, end), ruleName.slice(end + 1)];
    if (kind === "") continue;
    if (attribute === KIND && rules.default === kind && atMicros > (unnamed?.atMicros ?? -1))
      unnamed = { kind, atMicros };
    if (rules.belongs && !byKind.has(kind)) byKind.set(kind, { attribute, cascades: rules.belongs === "cascade" });
  }
  const ofUnnamed = unnamed && byKind.get(unnamed.kind);
  return ofUnnamed ? byKind.set(undefined, ofUnnamed) : byKind;
};

const AREA_OF_PARENTS = new WeakMap<EntryKinds, string | undefined>();

/**
 * Returns `"area"` if a parent kind declares a string of that name, and no kind declares that name as anything else.
 */
export const areaOfParents = (kinds: EntryKinds): string | undefined => {
  if (AREA_OF_PARENTS.has(kinds)) return AREA_OF_PARENTS.get(kinds);
  const all = [...kinds.byName.values()];
  const parents = all.flatMap(({ attributes, targets }) =>
    [...attributes.values()].flatMap(({ name, rules }) => (rules.belongs && targets.get(name)) || []),
  );
  const declaring = all.filter(({ byStored }) => byStored.has(AREA));
  const holdsString = ({ byStored }: EntryKind): boolean => {
    const { merge = "register", type } = byStored.get(AREA)?.rules ?? {};
    return merge === "register" && (typeof type !== "string" || type === "string");
  };
  const isArea = declaring.some(({ name }) => parents.includes(name)) && declaring.every(holdsString);
  AREA_OF_PARENTS.set(kinds, isArea ? AREA : undefined);
  return AREA_OF_PARENTS.get(kinds);
};
