// Compiles each type of attribute against each kind of input, with the package's own declarations.
import { expect, it } from "vitest";
import { errorsIn } from "./testing/compiler-errors.js";

const PRELUDE = `
interface Settings { theme: string; since?: Date; sizes: number[]; parent: Settings | null }
interface Address { street: string }
type Validator<Input, Output = Input> = {
  readonly "~standard": {
    version: 1; vendor: string; validate(value: unknown): {}; types?: { input: Input; output: Output };
  };
};
declare const validator: <Input, Output = Input>() => Validator<Input, Output>;
declare const settings: Settings;
declare const address: Address;
declare const uuid: Uuid;`;

/** The rules of each attribute, a value that works at run time, and a value that does not. */
const ATTRIBUTES = {
  string: ['type: "string"', '"a"', "1"],
  integer: ['type: "integer"', "1", '"1"'],
  number: ['type: "number"', "1.5", "true"],
  boolean: ['type: "boolean"', "true", "1"],
  bytes: ['type: "bytes"', "new Uint8Array(1)", "[1]"],
  uuid: ['type: "uuid"', "uuid", "1"],
  reference: ['reference: "task"', "uuid", "1"],
  counter: ['merge: "counter"', "1", '"1"'],
  file: ['type: "file"', '{ name: "a", type: "text/plain", bytes: new Uint8Array(1) }', '{ name: "a" }'],
  date: ['type: "date"', "new Date()", "Date.now()"],
  dates: ['type: "date", merge: "set"', "[new Date()]", "[1]"],
  datesByKey: ['type: "date", merge: "map"', "{ start: new Date() }", "{ start: 1 }"],
  checkedDate: ['type: "date", validate: validator<Date>()', "new Date()", "1"],
  checkedDates: ['type: "date", merge: "set", validate: validator<Date[]>()', "[new Date()]", "[1]"],
  json: ['type: "json"', "settings", "() => 1"],
  nested: ['type: "json"', "{ all: [settings], at: new Date(), none: null }", "{ all: [new Map()] }"],
  nullable: ['type: "json"', "null", "Promise.resolve(1)"],
  jsons: ['type: "json", merge: "set"', "[settings]", "[new Set()]"],
  jsonsByKey: ['type: "json", merge: "map"', "{ mine: settings }", "{ mine: Symbol() }"],
  untyped: ["index: true", "settings", "{ run: () => 1 }"],
  checkedUntyped: ['merge: "set", validate: validator<Date[]>()', "[new Date()]", "[() => 1]"],
  object: ["type: validator<Address>()", "address", "settings"],
  choice: ['type: "string", validate: validator<"a" | "b">()', '"a"', '"c"'],
} as const;

const KINDS = `const kinds = defineKinds({ task: { ${Object.entries(ATTRIBUTES)
  .map(([name, [rules]]) => `${name}: { ${rules} }`)
  .join(", ")} } });`;

/** Every way to pass the value of an attribute. */
const INPUTS: readonly ((name: string, value: string) => string)[] = [
  ...["node", "client"].flatMap((db) => [
    (name: string, value: string) => `${db}.kinds.task.create({ ${name}: ${value} })`,
    (name: string, value: string) => `${db}.kinds.task.modify(uuid, { ${name}: ${value} })`,
    (name: string, value: string) => `${db}.kinds.task.modifyAll({}, { ${name}: ${value} })`,
    (name: string, value: string) => `${db}.kinds.task.expect(uuid, { ${name}: ${value} })`,
  ]),
  (name, value) => `node.kinds.task.put(uuid, { ${name}: ${value} })`,
  (name, value) => `node.kinds.task.save({ ${name}: ${value} })`,
  (name, value) => `client.kinds.task.modify(uuid, {}, { seen: { ${name}: ${value} } })`,
  (name, value) => `subscribeDraft(client, "task", entry, (draft) => draft.set({ ${name}: ${value} }))`,
  (name, value) => `useDraft(client, "task", entry).set({ ${name}: ${value} })`,
];

const programWith = (lines: readonly string[]): string => `
import { type Attributes, defineKinds, type Entry, type KindReplica, type Uuid, type Value } from "concordat";
import { type Client, type KindAttributes, type KindEntry, subscribeDraft } from "concordat/client";
import { useDraft } from "concordat/client/react";
${PRELUDE}
${KINDS}
declare const node: KindReplica<typeof kinds>;
declare const client: Client<typeof kinds>;
declare const entry: KindEntry<typeof kinds, typeof kinds.task>;
declare const read: Required<typeof entry.attributes>;
${lines.join(";\n")}`;

/** Returns the lines that do not compile. */
const failing = (lines: readonly string[]): (string | undefined)[] => {
  const program = programWith(lines);
  const lineOf = (error: string) => program.split("\n")[Number(/\((\d+),/.exec(error)?.[1]) - 1]?.replace(/;$/, "");
  return [...new Set(errorsIn(program).map((error) => lineOf(error) ?? error))];
};

it("every input accepts the values that work at run time, and the values that were read", () => {
  const lines = Object.entries(ATTRIBUTES).flatMap(([name, [, given]]) =>
    [given, `read.${name}`].flatMap((value) => [
      ...INPUTS.map((input) => input(name, value)),
      `node.kinds.task.modify(uuid, {}, { seen: { ${name}: ${value} } })`,
      `node.kinds.task.query({ where: { ${name}: { eq: ${name === "dates" ? `${value}[0]!` : value} } } })`,
      `node.create({ ${name}: ${value} })`,
    ]),
  );
  // A condition on a set takes one element.
  const isWholeSet = (line: string): boolean => /where: \{ checked(Dates|Untyped)/.test(line);
  expect(failing(lines.filter((line) => !isWholeSet(line)))).toEqual([]);
});

it("every input rejects a value of another type", () => {
  const lines = Object.entries(ATTRIBUTES).flatMap(([name, [, , wrong]]) => INPUTS.map((input) => input(name, wrong)));
  const rejected = new Set(failing(lines));
  expect(lines.filter((line) => !rejected.has(line))).toEqual([]);
});

it("a draft's conflict has the type of its attribute", () => {
  const loop = 'for (const { attribute, theirs } of useDraft(client, "task", entry).conflicts)';
  const [right, wrong] = ["date", "string"].map((name) => `${loop} if (attribute === "${name}") theirs?.getTime()`);
  expect(failing([right, wrong] as string[])).toEqual([wrong]);
});

it("a fixture can hold a Date, and a date that was read is still a Value", () => {
  const lines = [
    "const fixture: KindAttributes<typeof kinds.task> = { date: new Date(), dates: [new Date()] }",
    "let due = read.date; due = new Date()",
    "const values: Value[] = [read.date, read.dates, read.datesByKey, read.checkedDate, read.checkedDates]",
    'const untyped: Entry<Attributes> = entry as Entry<Omit<typeof read, "object">>',
  ];
  expect(failing(lines)).toEqual([]);
});

it.each([
  ["concordat", "KindReplica", ""],
  [
    "concordat/client",
    "Client",
    `import { useDraft, useLiveQuery } from "concordat/client/react";
    export const useTasks = () => useLiveQuery(() => task.live(), []);
    export const useForm = (entry: Awaited<ReturnType<typeof first>> & {}) => useDraft(db, "task", entry);
    export const useSetter = (form: ReturnType<typeof useForm>) => form.set;
    export const status = () => db.status();`,
  ],
])("a project that imports only %s can export what it infers", (specifier, type, more) => {
  const program = `import { defineKinds, type ${type}, type Uuid } from "${specifier}";
${PRELUDE}
export ${KINDS}
declare const db: ${type}<typeof kinds>;
export const { task } = db.kinds;
export const first = () => task.first({ include: { reference: true } });
export const page = () => task.query();
export const live = () => task.live();
export const totals = () => task.totals({ of: "date", by: "file" });
export const spread = async () => (await page()).entries.map((entry) => ({ ...entry, ...entry.attributes }));
export const included = async () => (await first())?.included;
export const file = async () => (await first())?.attributes.file;
export const stored = async () => { const found = await file(); return found?.bytes ? found : null; };
export const json = async () => (await first())?.attributes.json;
${more}`;
  expect(errorsIn(program)).toEqual([]);
});
