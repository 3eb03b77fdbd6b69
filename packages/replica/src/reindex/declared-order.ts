// The rule list is a map with sorted keys, so it does not preserve the declaration order. That order is used only for
// display. The order is replicated in the fourth element of a rule statement.
import { KIND, type StoredSchema } from "../api/entry-kinds.js";
import { isRecord } from "../api/is-record.js";
import { nameOfRule, type RuleList, type Statement } from "../database/rule-list.js";

/**
 * Sorts the stored names of a kind's attributes. If an application has published an attribute order, those attributes
 * come first. The remaining attributes follow in the order in which they were first declared. An empty `kind` means
 * entries of every kind.
 *
 * @param own the attributes that this node declares itself. They are used instead of the application's list.
 */
export const sortedAsDeclared = (
  list: RuleList,
  kind: string,
  names: readonly string[],
  own: readonly string[] = listedIn(list[nameOfRule(kind, KIND)]),
): readonly string[] => {
  const sinceOf = (name: string): number => {
    const statement = list[nameOfRule(kind, name)];
    return statement ? declaredSince(statement) : Number.MAX_SAFE_INTEGER;
  };
  const rest = new Set(names);
  const listed = own.filter((name) => rest.delete(name));
  return [...listed, ...[...rest].sort((one, other) => sinceOf(one) - sinceOf(other))];
};

/**
 * Returns `next` with the attribute's display position copied from `previous`. A removed attribute has no position to
 * copy.
 */
export const keepingOrder = (previous: Statement | undefined, next: Statement): Statement => {
  const [atMicros, server, rules] = next;
  const order = listedIn(previous);
  if (order.length > 0) return [atMicros, server, rules, { order }];
  if (previous === undefined || Object.keys(previous[2]).length === 0) return next;
  return [atMicros, server, rules, { since: declaredSince(previous) }];
};

/**
 * Updates `list` with the order in which `schema` declares its attributes. Returns `list` itself if nothing changes.
 *
 * @param published the rule list before this startup. Statements that are only in `list` have not been replicated yet.
 */
export const withOrderOf = (schema: StoredSchema, list: RuleList, published: RuleList, server: string): RuleList => {
  const ofEvery = Object.keys(schema.attributes).flatMap((name, position): [string, Statement][] => {
    const ruleName = nameOfRule("", name);
    const statement = list[ruleName];
    if (statement === undefined || published[ruleName] !== undefined) return [];
    const [atMicros, by, rules] = statement;
    return [[ruleName, [atMicros, by, rules, { since: atMicros + position }]]];
  });
  const ofKinds = Object.entries(schema.kinds ?? {}).flatMap(([kind, own]): [string, Statement][] => {
    const ruleName = nameOfRule(kind, KIND);
    const statement = list[ruleName];
    const order = Object.entries(own).map(([name, { stored = name }]) => stored);
    // An older version of the application declares fewer attributes. Missing attributes alone must not be treated as a
    // change of order.
    const listed = listedIn(statement).filter((name) => order.includes(name));
    if (statement === undefined || order.every((name, position) => name === listed[position])) return [];
    const [atMicros, , rules] = statement;
    // Add only one microsecond. The new statement then supersedes the published statement, but not a rule change that
    // has yet to reach this node.
    return [[ruleName, [statement === published[ruleName] ? atMicros + 1 : atMicros, server, rules, { order }]]];
  });
  const changed = [...ofEvery, ...ofKinds];
  return changed.length === 0 ? list : { ...list, ...Object.fromEntries(changed) };
};

const listedIn = (statement: Statement | undefined): readonly string[] => {
  const order = isRecord(statement?.[3]) ? statement[3].order : undefined;
  return Array.isArray(order) ? order.filter((name) => typeof name === "string") : [];
};

const declaredSince = ([atMicros, , , position]: Statement): number =>
  isRecord(position) && typeof position.since === "number" ? position.since : atMicros;
