import { elementKey, type Value } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { expectKnownOptions, expectMembers, pageLimit } from "../../api/arguments.js";
import type { EntryKind } from "../../api/entry-kinds.js";
import { type GivenValue, storedValue } from "../../api/given-value.js";
import { isRecord } from "../../api/is-record.js";
import { remedyFor } from "../../api/misspelt.js";
import type { QueryOptions, ValueComparison, Where } from "../../api/query.js";
import { messageOf, ReplicaError } from "../../api/replica-error.js";
import { type AttributeSchema, rulesOf, type Schema } from "../../api/schema.js";
import { coerced, misreadProblem } from "../../api/standard-schema.js";
import { storedChange } from "../../api/stored-change.js";
import { isValueType, soughtProblem } from "../../api/value-type.js";
import { encodeIndexed, isSameValue } from "../../schema/constraint/indexed-values.js";
import { searching } from "../read/search.js";
import { kindOf, type OrderPlace, placeOfNext } from "./order-place.js";

/** One attribute of `where`, with operands as they are stored. */
export interface ParsedCondition extends ValueComparison<Value> {
  readonly attribute: string;
}

/** The values of which the attribute has one; `undefined` if the condition names none. */
export const soughtValues = ({ eq, in: some }: ParsedCondition): readonly Value[] | undefined =>
  eq === undefined ? some : [eq];

export interface ParsedQuery {
  /** The kind of the entries, whose names the conditions use; `undefined` for entries of every kind. */
  readonly of: EntryKind | undefined;
  /** The references whose entries come along. */
  readonly include: readonly string[];
  readonly conditions: readonly ParsedCondition[];
  readonly orderBy: string | undefined;
  readonly reverse: boolean;
  readonly limit: number | undefined;
  readonly after: OrderPlace | undefined;
  readonly filter: QueryOptions["filter"];
  /** Whether a page may end before it is full if `filter` refuses very many entries. */
  readonly mayEndEarly: boolean;
}

export interface KindQueryOptions extends QueryOptions {
  readonly include?: Readonly<Record<string, true | undefined>> | undefined;
}

const QUERY = { after: true, limit: true, filter: true, where: true, search: true, orderBy: true, reverse: true };
const KIND_QUERY = { ...QUERY, include: true };

/** @param of names the attributes, if it is given. @throws ReplicaError `invalid_argument`, `not_indexed`. */
export const parseQuery = (options: KindQueryOptions = {}, schema: Schema, of?: EntryKind): ParsedQuery => {
  expectKnownOptions<QueryOptions>(options, of ? KIND_QUERY : QUERY);
  const { where = {}, include: included = {}, limit, search } = options;
  expectMembers(where, "conditions");
  expectMembers(included, "references to include");
  expectType("orderBy", options.orderBy, "string", 'the name of one attribute, as in `orderBy: "name", reverse: true`');
  expectType("filter", options.filter, "function", "a function: conditions are given as `where: { … }`");
  expectType("search", search, "string", "a text with the words to find");
  const filter = searching(search, options.filter);
  const include = Object.keys(included).filter((name) => included[name]);
  if (of) expectAttributes(of, [...Object.keys(where), ...(options.orderBy ? [options.orderBy] : [])], include);
  const conditions = Object.entries(where).map(([attribute, condition]) => {
    const rules = rulesOf(schema, attribute) ?? {};
    const parsed = parseCondition(attribute, condition, rules);
    // A kind shows no value of another type. Other entries may have one, until somebody mends them.
    if (of && isValueType(rules.type)) expectMeetable(parsed, rules);
    return parsed;
  });
  const isOrdered = (attribute: string): boolean => rulesOf(schema, attribute)?.ordered === true;
  const ranged = conditions.find(
    (one) => RANGES.some((name) => name in one) && !soughtValues(one) && isOrdered(one.attribute),
  );
  const orderBy = options.orderBy ?? ranged?.attribute;
  if (orderBy !== undefined && !isOrdered(orderBy)) throw noOrder(orderBy);
  const reverse = options.reverse ?? false;
  const after = options.after === undefined ? undefined : placeOfNext(options.after, orderBy, reverse);
  pageLimit(limit);
  return { of, include, conditions, orderBy, reverse, limit, after, filter, mayEndEarly: limit !== undefined };
};

/** With the values that a write would store; `undefined` if they are the same. */
export const secondReading = (query: ParsedQuery, schema: Schema): ParsedQuery | undefined => {
  const conditions = query.conditions.map((condition) => {
    const { eq, in: some, ...ranges } = condition;
    const rules = rulesOf(schema, condition.attribute) ?? {};
    // There may have been some, on an earlier page or before the filter.
    if (!query.after && !query.filter) expectMeetable(condition, rules);
    const written = (value: Value): Value => storedChange(value, rules) as Value;
    if ([eq ?? [], some ?? []].flat().every((value) => isSameValue(written(value), value))) return condition;
    return { ...ranges, ...(eq !== undefined && { eq: written(eq) }), ...(some && { in: some.map(written) }) };
  });
  const isOther = conditions.some((condition, at) => condition !== query.conditions[at]);
  return isOther ? { ...query, conditions } : undefined;
};

export const expectAttributes = (kind: EntryKind, names: readonly string[], include: readonly string[] = []): void => {
  const references = include.filter((name) => !kind.referrers.has(name));
  const unknown = [...names, ...references].find((name) => !kind.attributes.has(name));
  if (unknown !== undefined) throw unknownAttribute(kind, unknown, "invalid_argument");
  const other = references.find((name) => !kind.targets.has(name));
  if (other === undefined) return;
  throw new ReplicaError("invalid_argument", `include: ${JSON.stringify(other)} of ${kind.name} is no reference`);
};

const expectType = (option: string, given: unknown, type: string, takes: string): void => {
  if (given === undefined || given === null || typeof given === type) return;
  throw new ReplicaError("invalid_argument", `${option} takes ${takes}`);
};

export const noOrder = (attribute: string): ReplicaError =>
  new ReplicaError(
    "not_indexed",
    `attribute ${JSON.stringify(attribute)} has no order to sort by: give it \`ordered: true\` in the schema`,
  );

/** Equal for equal queries. One with a filter function equals no other. */
export const nameOfQuery = (query: ParsedQuery): unknown => {
  const { of, include, conditions, orderBy, reverse, limit, after, filter } = query;
  if (filter) return query;
  const asked = [of?.name ?? 0, include, conditions, orderBy ?? 0, reverse, String(limit), { ...after }];
  return elementKey(encodeValue(asked as unknown as Value));
};

const RANGES = ["gt", "gte", "lt", "lte", "startsWith"] as const;
const COMPARISONS = ["eq", "in", ...RANGES, "contains"] as const satisfies readonly (keyof ValueComparison)[];

/**
 * One that is `undefined` would find everything, where a value was missing. @throws ReplicaError `invalid_argument`.
 */
const parseCondition = (attribute: string, condition: Where[string], rules: AttributeSchema): ParsedCondition => {
  if (condition === undefined) throw missing(attribute, "it");
  const stored = storedValue(condition as GivenValue);
  const operands: Record<string, Value> = {};
  for (const [name, operand] of Object.entries(isRecord(stored) ? stored : { eq: stored })) {
    if (!COMPARISONS.some((known) => known === name))
      throw invalid(
        attribute,
        `there is no comparison ${JSON.stringify(name)}: ${COMPARISONS.join(", ")} are known, and an object is given as { eq: … }`,
      );
    if (operand === undefined) throw missing(attribute, name);
    const isPart = name === "startsWith" || name === "contains";
    if (isPart && typeof operand !== "string") throw invalid(attribute, `${name} takes a text`);
    if (name === "in" && !Array.isArray(operand)) throw invalid(attribute, "in takes an array of values");
    const stored = (value: unknown): Value => storedChange(value as Value, rules, coerced) as Value;
    try {
      operands[name] = isPart ? (operand as Value) : name === "in" ? (operand as Value[]).map(stored) : stored(operand);
      encodeIndexed(operands[name]);
    } catch (cause) {
      throw invalid(attribute, messageOf(cause));
    }
  }
  const { eq, in: some, ...ranges } = operands;
  const kinds = new Set(Object.values(ranges).map(kindOf));
  if (kinds.size === 0 && eq === undefined && some === undefined) throw invalid(attribute, "nothing is asked of it");
  if (kinds.size > 1) throw invalid(attribute, `a range of ${[...kinds].join(" and ")} holds nothing`);
  if (kinds.has("object")) throw invalid(attribute, "arrays and objects have no order");
  return { attribute, ...operands };
};

/** @throws ReplicaError `invalid_argument` for a condition that no value of the attribute's type meets. */
const expectMeetable = (condition: ParsedCondition, { type, merge }: AttributeSchema): void => {
  const { attribute, ...operands } = condition;
  if (type === undefined || merge === "map") return;
  const { in: some = [], ...others } = operands;
  for (const [name, operand] of [...Object.entries(others), ...some.map((one) => ["eq", one] as const)]) {
    const problem = isValueType(type) ? soughtProblem(type, name, operand) : misreadProblem(type, operand);
    if (problem !== undefined) throw invalid(attribute, problem);
  }
};

const missing = (attribute: string, what: string): ReplicaError =>
  invalid(attribute, `${what} is undefined: leave the condition out to find entries with any value`);

const invalid = (attribute: string, message: string): ReplicaError =>
  new ReplicaError("invalid_argument", `where, attribute ${JSON.stringify(attribute)}: ${message}`);

export const unknownAttribute = (
  { name: kind, attributes }: EntryKind,
  name: string,
  code: "invalid_argument" | "invalid_change",
): ReplicaError => {
  const remedy = remedyFor(name, [...attributes.keys()]);
  return new ReplicaError(code, `the kind ${kind} has no attribute ${JSON.stringify(name)}: ${remedy}`);
};
