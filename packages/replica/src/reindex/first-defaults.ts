import type { Value } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { type EntryAttribute, type EntryKinds, fitsType, KIND, withFormerDefaults } from "../api/entry-kinds.js";
import { isSameGiven } from "../api/same-given.js";
import type { AttributeSchema } from "../api/schema.js";
import { isValueType } from "../api/value-type.js";
import { listNewDefaults } from "../constraint/constraints.js";
import { CommitBuilder } from "../database/commit-builder.js";
import type { Database } from "../database/database.js";
import { jsonRow } from "../database/meta.js";
import { LATEST_MICROS, nameOfRule, type RuleList, type Statement } from "../database/rule-list.js";

/** Starts the key of a first default. The attribute's type and the key of the attribute's rules follow. */
const FIRST_DEFAULT = nameOfRule("", "x.concordat/default/");

/** A larger default is copied only once it changes, because the size of the rule list is limited. */
const COPIED_BYTES_MAX = 1_024;

/** The attributes whose default had changed when the change feed last started over. */
const ANNOUNCED_DEFAULTS = jsonRow<readonly string[]>("announced-defaults");

/**
 * Returns `list` with a statement for each default that an attribute has for the first time. Returns `list` itself if
 * there is none.
 *
 * @param before the previous list, whose defaults were published earlier.
 */
export const withFirstDefaults = (list: RuleList, before: RuleList, nowMicros: number): RuleList => {
  const firstDefaults = readFirstDefaults(list);
  const added: Record<string, Statement> = {};
  for (const [ruleName, [atMicros, server, rules]] of [...Object.entries(before), ...Object.entries(list)]) {
    const { default: value, merge = "register", type } = rules;
    if (value === undefined || merge !== "register" || ruleName.endsWith(`\0${KIND}`)) continue;
    const typed: AttributeSchema = isValueType(type) ? { type } : {};
    const known = firstDefaults.getOrInsert(ruleName, []);
    const name = `${FIRST_DEFAULT}${typed.type ?? "json"}/${ruleName}`;
    if (known.some((one) => fitsType(one, typed)) || name in list || name in added) continue;
    known.push(value);
    const current = list[ruleName]?.[2].default;
    if (encodeValue(value).length > COPIED_BYTES_MAX && isSameGiven(current ?? value, value)) continue;
    // The later statement wins everywhere, so the time is inverted. A rule from another cluster has the time 0.
    added[name] = [LATEST_MICROS - 1 - (atMicros || nowMicros), server, { value }];
  }
  return Object.keys(added).length === 0 ? list : { ...list, ...added };
};

/**
 * Returns `kinds` with the defaults that were published first, for the entries that store no value. Returns `kinds`
 * itself if no default has changed.
 */
export const servingFirstDefaults = (kinds: EntryKinds, list: RuleList): EntryKinds => {
  const firstDefaults = readFirstDefaults(list);
  const formerOf = (kind: string, { default: declared, rules, stored }: EntryAttribute): Value | undefined => {
    if (declared === undefined || (rules.merge ?? "register") !== "register") return undefined;
    // A default that no longer fits its attribute's type cannot be returned.
    const ruleName = nameOfRule(kind, stored);
    const published = [...(firstDefaults.get(ruleName) ?? []), list[ruleName]?.[2].default];
    const first = published.find((value) => value !== undefined && fitsType(value, rules));
    return isSameGiven(first, declared) ? undefined : first;
  };
  const served = withFormerDefaults(kinds, formerOf);
  return listNewDefaults(served).length > 0 ? served : kinds;
};

/**
 * Makes the readers of the change feed start over if another default has changed. A device needs that, because it
 * receives a first default only with its entry. The caller must hold the write lock.
 */
export const announceChangedDefaults = async (database: Database, kinds: EntryKinds | undefined): Promise<void> => {
  const changed = listNewDefaults(kinds).map(([kind, attribute]) => nameOfRule(kind, attribute));
  const announced = changed.length === 0 ? [] : ((await ANNOUNCED_DEFAULTS.read(database.store)) ?? []);
  if (changed.every((name) => announced.includes(name))) return;
  await new CommitBuilder(database)
    .endFeed()
    .commit([ANNOUNCED_DEFAULTS.write([...new Set([...announced, ...changed])])]);
};

/** Returns the first defaults of each attribute, earliest first. An attribute has several if its type has changed. */
const readFirstDefaults = (list: RuleList): Map<string, Value[]> => {
  const statements = Object.entries(list).filter(([name]) => name.startsWith(FIRST_DEFAULT));
  const byRule = new Map<string, Value[]>();
  for (const [name, [, , { value }]] of statements.sort(([a, [one]], [b, [other]]) => other - one || (a < b ? -1 : 1)))
    if (value !== undefined)
      byRule.getOrInsert(name.slice(name.indexOf("/", FIRST_DEFAULT.length) + 1), []).push(value);
  return byRule;
};
