// A newer release has tightened the validator of some order lines, and then edits lines that the older release has
// stored. Every interface must reject an invalid edit, and an edit that a fallback would erase.
import type { KindAttribute, Kinds } from "@concordat/replica";
import { expectSame, rejectionOf } from "../difference.js";
import type { Dice } from "../draw/dice.js";
import { openEdits } from "../interfaces/edits.js";
import { FALLBACK, invalidMembersOf, normalized, outcomeOf, type Tightening } from "../model/tightened-lines.js";
import { canonical, isPlainObject, type Values } from "../model/values.js";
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

const WAYS = ["client", "client", "client", "library", "HTTP", "import"] as const;

export const tightenedSchema = async (world: World): Promise<void> => {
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
    const stored = (await newer.kinds.item.get(uuid))?.attributes[name];
    const { lines, mayBeRejected } = outcomeOf(tightening, shape === "map", before, after);
    if (!mayBeRejected)
      expectSame(`${topic}, outcome`, rejection !== undefined, lines === undefined, () => canonical(after));
    const expected = valueIn(shape, rejection ? before : (lines ?? []));
    expectSame(`${topic}, value`, stored, expected, () => "the stored lines");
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
