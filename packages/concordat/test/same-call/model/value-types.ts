import type { KindAttribute, StandardSchema, Uuid } from "@concordat/replica";
import { reject } from "./rejection.js";
import { isPlainObject } from "./values.js";

/** The type of a register's value, of a set's elements, or of a map's values. */
export interface ValueType {
  readonly rules: KindAttribute;
  /** Inputs that the type accepts. */
  readonly valid: readonly unknown[];
  readonly invalid: readonly unknown[];
  /** Returns the value that a read returns after `input` was written. Throws a `Rejection` for an invalid input. */
  readonly convert: (input: unknown) => unknown;
  /** The conditions that are drawn. Without this field, only `present` is drawn. */
  readonly conditions?: "equality" | "ranges";
  /** The valid inputs that the validator changes by more than their spelling. They are rejected as operands. */
  readonly replaced?: readonly unknown[];
  /** Whether the type has a validator, which only an application's node can run. */
  readonly hasValidator?: boolean;
}

const testUuid = (last: string) => `3f2504e0-4f89-41d3-9a0c-0305e82c330${last}` as Uuid;

/** The targets of the drawn references. Every database starts with these entries of the kind `group`. */
export const GROUPS: ReadonlyMap<Uuid, string> = new Map([
  [testUuid("d"), "drinks"],
  [testUuid("f"), "food"],
]);

const accepting =
  <T>(accepts: (input: unknown) => boolean) =>
  (input: unknown): T =>
    accepts(input) ? (input as T) : reject();

const string = accepting<string>((input) => typeof input === "string");
const integer = accepting<number>(Number.isSafeInteger);
const number = accepting<number>(Number.isFinite);
const array = accepting<unknown[]>(Array.isArray);
const object = accepting<Record<string, unknown>>(isPlainObject);
const uuid = (input: unknown): string => (string(input).length === 36 ? string(input).toLowerCase() : reject());
const cents = (amount: unknown): number => Math.round(number(amount));

/** Returns a Standard Schema validator, which is the interface of Zod, Valibot and ArkType. */
export const validatorOf = (convert: (input: unknown) => unknown): StandardSchema => ({
  "~standard": {
    version: 1,
    vendor: "same-call",
    validate: (input) => {
      try {
        return { value: convert(input) };
      } catch {
        return { issues: [{ message: "is not valid" }] };
      }
    },
  },
});

const validated = (type: Omit<ValueType, "rules">): ValueType => ({
  ...type,
  rules: { type: validatorOf(type.convert) },
  hasValidator: true,
});

const DAYS = ["1969-12-31", "2024-02-29", "2026-02-01"];
const natural = accepting<number>((input) => integer(input) >= 0);

const BUILT_IN_TYPES = {
  string: {
    rules: { type: "string" },
    valid: [
      ...["", "a", "A", "ab", " a ", "\u00e9", "e\u0301", "Green tea", "Café Zürich"],
      // A CSV file could mistake these strings for something else.
      ...["007", "1.10", "5", "true", "null", "a,b", 'a "b"', "a\nb", "=1+1", "[1]", "2026-01-01"],
    ],
    invalid: [5, null, ["a"]],
    convert: string,
    conditions: "ranges",
  },
  integer: {
    rules: { type: "integer" },
    valid: [0, -0, 1, -1, 7, 480, 2 ** 40],
    invalid: [1.5, "5", Number.NaN, 2 ** 53, null],
    convert: integer,
    conditions: "ranges",
  },
  number: {
    rules: { type: "number" },
    valid: [0, -0, 0.5, 1, -1.5, 1.25, 1e21, 2 ** -24],
    invalid: [Number.NaN, Number.POSITIVE_INFINITY, "1"],
    convert: number,
    conditions: "ranges",
  },
  boolean: {
    rules: { type: "boolean" },
    valid: [true, false],
    invalid: [0, "true", null],
    convert: accepting((input) => typeof input === "boolean"),
    conditions: "equality",
  },
  date: {
    rules: { type: "date" },
    valid: [...[0, -1, -4e12, 1.7e12].map((ms) => new Date(ms)), "2026-03-01T09:00:00Z", "2026-01-01T00:30:00+01:00"],
    invalid: [5, "soon", null],
    convert: (input) =>
      input instanceof Date || string(input).startsWith("2026-") ? new Date(input as Date) : reject(),
    conditions: "ranges",
  },
  day: {
    rules: { type: "string", format: "day" },
    valid: DAYS,
    invalid: ["2026-02-30", "", 5],
    convert: accepting((input) => DAYS.includes(input as string)),
    conditions: "ranges",
  },
  uuid: {
    rules: { type: "uuid" },
    valid: [testUuid("1"), testUuid("2"), testUuid("a").toUpperCase()],
    invalid: ["", "x", null],
    convert: uuid,
    conditions: "equality",
  },
  reference: {
    rules: { reference: "group" },
    valid: [...GROUPS.keys(), testUuid("f").toUpperCase()],
    invalid: ["", 5],
    convert: uuid,
    conditions: "equality",
  },
  bytes: {
    rules: { type: "bytes" },
    valid: [[], [0], [1, 2, 255]].map((bytes) => new Uint8Array(bytes)),
    invalid: ["AA==", [1]],
    convert: accepting((input) => input instanceof Uint8Array),
    conditions: "equality",
  },
  file: {
    rules: { type: "file" },
    valid: [
      { name: "a.txt", type: "text/plain", bytes: new Uint8Array([65]) },
      { name: "b.png", type: "image/png", bytes: new Uint8Array([137, 80]) },
    ],
    invalid: ["a.txt", { name: "a.txt" }],
    convert: accepting((input) => object(input).bytes instanceof Uint8Array),
  },
  json: {
    rules: { type: "json" },
    valid: [
      ...[null, "", "x", 0, false, [], {}, [1, 1], [null], { a: null }, { b: { c: [] }, a: 2 }],
      // These objects resemble a path, a prototype, an operation and the JSON form of bytes.
      ...[{ "a.b": 1 }, JSON.parse('{"__proto__":1}'), { add: [1] }, { $bytes: "AA==" }],
    ],
    invalid: [Number.NaN],
    convert: accepting((input) => !Number.isNaN(input)),
  },
  settings: {
    rules: { type: "json" },
    valid: [
      { theme: "dark", size: 1 },
      { theme: "dark", size: 2 },
      { theme: "light", size: 1 },
    ],
    invalid: [Number.NaN],
    convert: object,
  },
} satisfies Record<string, ValueType>;

const LACKING = { name: "x" };
const WITH_UNKNOWN = { name: "y", quantity: 1, unknown: 1 };
const UNROUNDED = { name: " x ", price: 4.8 };

const VALIDATED_TYPES = {
  natural: {
    rules: { type: "integer", validate: validatorOf(natural) },
    valid: [0, 1, 7],
    invalid: [-1, "x"],
    convert: natural,
    conditions: "ranges",
    hasValidator: true,
  },
  lowerCase: validated({
    valid: ["a", "A", " b ", "", "Ab", "TEA", "Bob@Example.com"],
    invalid: [5, null],
    convert: (input) => string(input).trim().toLowerCase(),
    conditions: "ranges",
  }),
  choice: validated({
    valid: ["open", "paid"],
    invalid: ["", "x"],
    convert: accepting((input) => input === "open" || input === "paid"),
    conditions: "ranges",
  }),
  withFallback: validated({
    valid: ["open", "paid", " OPEN", "Paid", "void", "lost"],
    invalid: [5],
    replaced: ["void", "lost"],
    convert: (input) => (string(input).trim().toLowerCase() === "paid" ? "paid" : "open"),
    conditions: "ranges",
  }),
  clamped: validated({
    valid: [1, 3, 5, 5.25, 9, -2],
    invalid: ["x"],
    replaced: [5.25, 9, -2],
    convert: (input) => Math.max(1, Math.min(5, Math.round(number(input)))),
    conditions: "ranges",
  }),
  nullable: validated({
    valid: ["a", "", null],
    invalid: [5],
    convert: (input) => (input === null ? null : string(input)),
  }),
  coerced: validated({
    valid: [1, "2", 2, 0],
    invalid: ["x"],
    convert: (input) => integer(Number(input)),
    conditions: "ranges",
  }),
  list: validated({
    valid: [[], ["a"], ["b", " a", "b"]],
    invalid: ["a", [1]],
    convert: (input) => array(input).map((element) => string(element).trim()),
  }),
  withDefaults: validated({
    valid: [LACKING, { name: " x ", quantity: 2 }, WITH_UNKNOWN],
    replaced: [LACKING, WITH_UNKNOWN],
    invalid: [{}, "x"],
    convert: (input) => ({ name: string(object(input).name).trim(), quantity: number(object(input).quantity ?? 1) }),
  }),
  cents: validated({
    valid: [1, 2, 4.8, 6.5, 9],
    replaced: [4.8, 6.5],
    invalid: ["x"],
    convert: cents,
    conditions: "equality",
  }),
  escaped: validated({
    valid: ["salt & pepper", "R&D", "&", "tea", "x"],
    invalid: [5],
    convert: (input) => string(input).replace(/&(?!amp;)/g, "&amp;"),
    replaced: ["salt & pepper", "R&D", "&"],
    conditions: "equality",
  }),
  priced: validated({
    valid: [UNROUNDED, { name: "y", price: 1 }],
    replaced: [UNROUNDED],
    invalid: [{ name: "x", price: "x" }, "x"],
    convert: (input) => ({ name: string(object(input).name).trim(), price: cents(object(input).price) }),
  }),
} satisfies Record<string, ValueType>;

export type TypeName = keyof typeof BUILT_IN_TYPES | keyof typeof VALIDATED_TYPES;

export const TYPES: Readonly<Record<TypeName, ValueType>> = { ...BUILT_IN_TYPES, ...VALIDATED_TYPES };

/** Returns an input as an operand that a condition or a removal accepts. */
export const asOperand = ({ convert, replaced }: ValueType, input: unknown): unknown =>
  replaced?.includes(input) ? convert(input) : input;
