import { checkKinds, entryKindsOf, KIND, type Kinds } from "../api/entry-kinds.js";
import { isRecord } from "../api/is-record.js";
import { ReplicaError } from "../api/replica-error.js";
import { mapValues, storedSchemaOf } from "../constraint/constraints.js";
import { type Declared, isSameRules, nameOfRule, type RuleList } from "../database/rule-list.js";
import { declaredBy, schemaOfRules, withoutDemands } from "./stated-rules.js";

/**
 * Returns the rules that change if the attributes in `given` replace those in the rule list.
 *
 * @param given parsed JSON, which this function validates.
 * @throws ReplicaError `invalid_schema`.
 */
export const changedByKinds = (list: RuleList, given: Kinds): Declared => {
  expectPlainKinds(given);
  const { kinds: present = {} } = schemaOfRules(list);
  const storedNames = (kind: string): string[] =>
    Object.entries(given[kind] ?? {}).map(([name, { stored = name }]) => stored);
  const overlaid = mapValues(
    Object.keys(given).map((kind) => [kind, kind] as const),
    (kind) => {
      const replaced = storedNames(kind);
      const kept = Object.entries(present[kind] ?? {}).filter(
        ([name, { stored = name }]) => !replaced.includes(stored),
      );
      return { ...Object.fromEntries(kept), ...given[kind] };
    },
  );
  const merged = { ...present, ...overlaid };
  checkKinds(merged);
  const declared = declaredBy(storedSchemaOf({}, entryKindsOf(merged, undefined)));
  const changed = Object.keys(given).flatMap((kind) => {
    // The kind's own rule records an application's `unnamed` option, which must be kept.
    const own = list[nameOfRule(kind, KIND)] ? [] : [KIND];
    const names = [...own, ...storedNames(kind)].map((stored) => nameOfRule(kind, stored));
    return names.filter((name) => !list[name] || !isSameRules(list[name][2], declared[name]));
  });
  return Object.fromEntries(changed.map((name) => [name, declared[name] ?? {}]));
};

/**
 * Returns the attributes that `given` omits from its kinds, but whose constraints or cascades are still in force. Each
 * attribute is mapped to the rules that remain without those, as if an application had stopped declaring it.
 */
export const relaxedOmissions = (list: RuleList, given: Kinds): Declared => {
  const relaxed = Object.entries(list).flatMap(([name, [, , rules]]) => {
    const [kind = "", stored = ""] = name.split("\0");
    if (!Object.hasOwn(given, kind) || stored === KIND) return [];
    const isGiven = Object.entries(given[kind] ?? {}).some(([own, one]) => (one.stored ?? own) === stored);
    return !isGiven && CONSTRAINTS.some((rule) => rules[rule]) ? [[name, withoutDemands(name, rules)] as const] : [];
  });
  return Object.fromEntries(relaxed);
};

/**
 * Returns the references through which omitted kinds depend on the kinds in `given`, or on their omitted descendants.
 * They are never pruned, because another application may own those kinds.
 */
export const omittedReferrers = (list: RuleList, given: Kinds): RuleList => {
  const referrers: Record<string, RuleList[string]> = {};
  const targets = new Set(Object.keys(given));
  for (const target of targets)
    for (const [name, statement] of Object.entries(list)) {
      const [kind = ""] = name.split("\0");
      const [, , { belongs, reference }] = statement;
      if (reference !== target || kind === "" || Object.hasOwn(given, kind)) continue;
      referrers[name] = statement;
      if (belongs) targets.add(kind);
    }
  return referrers;
};

/** The rules that can reject a write that does not name the attribute, or that can move or delete an entry. */
const CONSTRAINTS = ["required", "unique", "uniqueWith", "belongs", "fixed"];

/** `checkKinds` leaves the types of these settings to the compiler. */
const SETTING_TYPES = {
  index: "boolean",
  ordered: "boolean",
  required: "boolean",
  unique: "boolean",
  reference: "string",
  stored: "string",
};

const expectPlainKinds = (kinds: unknown): void => {
  if (!isRecord(kinds) || Object.keys(kinds).length === 0)
    throw invalid('The kinds must be an object such as {"sale": {"area": {"type": "string"}}}.');
  for (const [kind, attributes] of Object.entries(kinds)) {
    if (!isRecord(attributes))
      throw invalid(`The kind ${JSON.stringify(kind)} must be an object that lists its attributes.`);
    for (const [name, rules] of Object.entries(attributes)) {
      const problem = findProblem(name, rules);
      if (problem) throw invalid(`The attribute ${JSON.stringify(`${kind}.${name}`)} ${problem}.`);
    }
  }
};

const findProblem = (name: string, rules: unknown): string | undefined => {
  if (!isRecord(rules)) return `must be an object with its settings, but got ${JSON.stringify(rules)}`;
  if ([name, rules.stored].some((one) => /^$|\0/.test(String(one)))) return "must have a name, without null characters";
  if ("validate" in rules || isRecord(rules.type))
    return 'has a validator, which a daemon cannot run. Use only a built-in type, such as "string"';
  if (isRecord(rules.merge)) return "has a custom merge type, which a daemon cannot run. Use a built-in merge type";
  const [rule, type] =
    Object.entries(SETTING_TYPES).find(([key, one]) => key in rules && typeof rules[key] !== one) ?? [];
  return rule && `must have a ${type} as ${rule}, but got ${JSON.stringify(rules[rule])}`;
};

const invalid = (message: string): ReplicaError => new ReplicaError("invalid_schema", message);
