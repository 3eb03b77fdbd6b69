// The rules of "Filter" and "Search" in docs/guides/queries.md, and of "Conditions" in docs/reference/queries.md.
import type { Uuid } from "@concordat/replica";
import type { Selection, Where } from "./calls.js";
import type { Attribute } from "./schema.js";
import { GROUPS } from "./value-types.js";
import { isSame, leavesOf, type Values } from "./values.js";

type Attributes = Readonly<Record<string, Attribute>>;

/** Compares two strings by code point, or two numbers or dates by value. */
export const compare = (one: unknown, other: unknown): number =>
  typeof one === "string"
    ? Buffer.compare(Buffer.from(one), Buffer.from(other as string))
    : Number(one) - Number(other);

/** Returns the elements of a set, or else the value itself. */
export const partsOf = ({ merge }: Attribute, value: unknown): readonly unknown[] => {
  if (value === undefined) return [];
  return merge === "set" ? (value as unknown[]) : [value];
};

export const matchesSelection = (attributes: Attributes, values: Values, selection: Selection): boolean =>
  matchesWhere(attributes, values, selection.where) && matchesSearch(values, selection);

const matchesWhere = (attributes: Attributes, values: Values, where: Where): boolean =>
  Object.entries(where).every(([name, condition]) =>
    Array.isArray(condition)
      ? condition.some((alternative) => matchesWhere(attributes, values, alternative))
      : Object.entries(condition).every(([operator, operand]) =>
          matchesOperator(attributes[name] as Attribute, values[name], operator, operand),
        ),
  );

const matchesOperator = (attribute: Attribute, value: unknown, operator: string, operand: unknown): boolean => {
  const parts = partsOf(attribute, value);
  const has = (sought: unknown): boolean =>
    parts.some((part) => isSame(normalized(part), normalized(attribute.convert(sought))));
  const differences = () => parts.map((part) => compare(part, operand));
  const tests: Record<string, () => boolean> = {
    eq: () => has(operand),
    ne: () => !has(operand),
    in: () => (operand as unknown[]).some(has),
    gt: () => differences().some((difference) => difference > 0),
    gte: () => differences().some((difference) => difference >= 0),
    lt: () => differences().some((difference) => difference < 0),
    lte: () => differences().some((difference) => difference <= 0),
    startsWith: () => parts.some((part) => String(part).normalize().startsWith(String(operand).normalize())),
    contains: () => parts.some((part) => String(part).normalize().includes(String(operand).normalize())),
    present: () => operand !== (Array.isArray(value) ? value : [value]).every(isEmpty),
    where: () => parts.some((part) => isSame({ name: { eq: GROUPS.get(part as Uuid) } }, operand)),
  };
  return (tests[operator] as () => boolean)();
};

const normalized = (value: unknown): unknown => (typeof value === "string" ? value.normalize() : value);

const isEmpty = (value: unknown): boolean => {
  if (value === undefined || value === null || value === "") return true;
  return typeof value === "object" && !(value instanceof Date) && Object.keys(value).length === 0;
};

const fold = (text: string): string => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

/** The drawn words consist of letters that no number, date or UUID contains, so only strings are searched. */
const matchesSearch = (values: Values, { search, searchIn = Object.keys(values) }: Selection): boolean => {
  if (search === undefined) return true;
  const strings = searchIn.flatMap((name) => leavesOf(values[name])).filter((leaf) => typeof leaf === "string");
  return search.split(" ").every((word) => strings.some((text) => fold(text).includes(fold(word))));
};
