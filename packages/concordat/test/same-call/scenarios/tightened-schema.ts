// A newer release has tightened the validator of some order lines, and then edits lines that the older release has
// stored. A client must reject an invalid edit. A node must store that edit with a warning, even with `strict`.
import type { KindAttribute, Kinds } from "@concordat/replica";
import { expectSame, rejectionOf } from "../difference.js";
import type { Dice } from "../draw/dice.js";
import { openEdits } from "../interfaces/edits.js";
import { FALLBACK, invalidMembersOf, normalized, outcomeOf, type Tightening } from "../model/tightened-lines.js";
import { canonical, isPlainObject, isSame, type Values } from "../model/values.js";
import type { World } from "../world.js";

type Shape = "register" | "map" | "array";

const SHAPES: Record<Tightening, Shape[]> = {
  minimum: ["register", "map", "array"],
  member: ["register", "map", "array"],
  fallback: ["register", "map"],
  filter: ["array"],
};

/** Each edit returns the lines that take the place of one line. */
const EDITS = {
  rename: (line) => [{ ...line, name: " Pie" }],
  lower: (line) => [{ ...line, quantity: -50 }],
  correct: (line) => [{ ...line, name: " Pie", quantity: 3, unit: "kg" }],
  retype: (line) => [{ ...line, quantity: "two" }],
  delete: () => [],
  copy: (line) => [line, { ...line, name: "copy" }],
} satisfies Record<string, (line: Values) => Values[]>;

const WARNINGS = {
  invalid_edit: /Invalid edit/,
  kept_element: /drops an element/,
  unconverted_value: /rejects the stored value|replaces the stored value/,
};

const WAYS = ["client", "client", "client", "library", "HTTP", "import"] as const;

export const tightenedSchema = async (world: World): Promise<void> => {
  // A mistake is logged once for each attribute, so each edit gets an attribute of its own.
  const cases = WAYS.map((way, at) => ({ way, name: `lines${at}`, ...drawCase(world.dice) }));
  const kindsOf = (isTightened: boolean): Kinds => {
    const attributes = cases.map(({ name, shape, tightening }) => {
      const type = isTightened ? tightenedValidator(tightening, shape) : "json";
      return [name, shape === "map" ? { type, merge: shape } : { type }];
    });
    return { item: { area: { type: "string", index: true }, ...Object.fromEntries(attributes) } };
  };
  const storage = world.product.storage.memoryStorage();
  const older = await world.openEmptyNode({ storage, kinds: kindsOf(false) });
  const items = [];
  for (const drawn of cases) {
    const seen = { area: "north", [drawn.name]: valueIn(drawn.shape, drawn.before) };
    items.push({ ...drawn, seen, uuid: await older.kinds.item.create(seen) });
  }
  await older.close();
  const newer = await world.openEmptyNode({ storage, kinds: kindsOf(true) });
  const edits = await openEdits(world, newer, newer, kindsOf(true));

  for (const { after, before, name, seen, shape, tightening, uuid, way } of items) {
    const topic = `tightened ${tightening}, ${way}, ${shape}`;
    world.trace(() => `${topic}: ${canonical(after)} over ${canonical(before)}`);
    const rejection = await rejectionOf(() => edits[way](uuid, name, valueIn(shape, after), seen));
    const warnings = world.warnings.splice(0).map(nameOfWarning).sort();
    const stored = (await newer.kinds.item.get(uuid))?.attributes[name];
    const { isInvalid, lines, warning } = outcomeOf(tightening, shape === "map", before, after);
    const isRejected = isInvalid && way === "client";
    const isSkipped = way === "import" && isSame(lines, before);
    await world.unlessCorrected(() => {
      const code = (rejection as { code?: unknown } | undefined)?.code ?? rejection?.message ?? "accepted";
      expectSame(`${topic}, outcome`, code, isRejected ? "entry_invalid" : "accepted", () => canonical(after));
      expectSame(`${topic}, value`, stored, valueIn(shape, isRejected ? before : lines), () => "the stored lines");
      const expected = [...(isInvalid && !isRejected ? ["invalid_edit"] : []), ...(warning ? [warning] : [])];
      expectSame(`${topic}, warnings`, warnings, isSkipped ? [] : expected, () => "the warnings");
    });
  }
};

/** Draws stored lines, of which at least one violates the tightened validator, and one edit of those lines. */
const drawCase = (dice: Dice) => {
  const tightening = dice.pick(Object.keys(SHAPES) as Tightening[]);
  const shape = dice.pick(SHAPES[tightening]);
  const names = ["cake", "soup", "tea"].slice(0, shape === "register" ? 1 : dice.pick([2, 3]));
  const outdated = dice.pick(names);
  const before = names.map((name): Values => {
    if (name !== outdated && tightening !== "fallback" && dice.chance(0.6)) return { name, quantity: 2, unit: "kg" };
    return tightening === "member" || tightening === "fallback" ? { name, quantity: 2 } : { name, quantity: 0 };
  });
  const edit = dice.pick([
    ...[EDITS.rename, EDITS.lower, EDITS.correct, EDITS.retype],
    ...(shape === "array" ? [EDITS.delete, EDITS.copy] : []),
  ]);
  const edited = dice.pick(before);
  return { tightening, shape, before, after: before.flatMap((line) => (line === edited ? edit(line) : [line])) };
};

const valueIn = (shape: Shape, lines: readonly Values[]): unknown => {
  if (shape === "register") return lines[0];
  return shape === "map" ? { ...lines } : lines;
};

/** Returns a validator that reports the path of each problem, with a message that does not quote the value. */
const tightenedValidator = (tightening: Tightening, shape: Shape): KindAttribute["type"] => {
  const isValid = (line: Values): boolean => invalidMembersOf(tightening, line).length === 0;
  const validate = (input: unknown) => {
    const lines = (shape === "array" ? input : [input]) as Values[];
    if (tightening === "filter" && !lines.every(isPlainObject))
      return { issues: [{ message: "is not a list of lines" }] };
    if (tightening === "filter") return { value: lines.filter(isValid).map(normalized) };
    if (lines.every(isValid)) return { value: shape === "array" ? lines.map(normalized) : normalized(input as Values) };
    if (tightening === "fallback") return { value: FALLBACK };
    const issues = lines.flatMap((line, at) =>
      invalidMembersOf(tightening, line).map((member) => ({
        message: "is not valid",
        path: shape === "array" ? [at, member] : [member],
      })),
    );
    return { issues };
  };
  return { "~standard": { version: 1, vendor: "same-call", validate } };
};

const nameOfWarning = (message: string): string =>
  Object.entries(WARNINGS).find(([, pattern]) => pattern.test(message))?.[0] ?? message;
