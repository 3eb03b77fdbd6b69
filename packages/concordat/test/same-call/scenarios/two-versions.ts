// An older application edits what a newer one has written, as in docs/guides/schema-changes.md. The newer version has
// added the member `note` and the status "void". Each interface of the older version must change only the edited part.
import type { Kinds } from "@concordat/replica";
import { expectAccepted, expectSame } from "../difference.js";
import { openEdits } from "../interfaces/edits.js";
import { reject } from "../model/rejection.js";
import { TYPES, validatorOf } from "../model/value-types.js";
import { canonical, type Values } from "../model/values.js";
import { asReplica, type World } from "../world.js";

/** The ways in which an attribute can hold lines. */
const SHAPES = {
  register: (lines: Values[]) => lines[0],
  map: (lines: Values[]) => ({ ...lines }),
  array: (lines: Values[]) => lines,
};

type Shape = keyof typeof SHAPES;

const kindsOf = (isNewer: boolean, shape: Shape, merge: "set" | "map"): Kinds => {
  const statuses: unknown[] = ["open", "paid", ...(isNewer ? ["void"] : [])];
  const line = (input: unknown): Values => {
    const { name, note, status } = input as Values;
    return {
      name: TYPES.lowerCase.convert(name),
      status: statuses.includes(status) ? status : "open",
      ...(isNewer && note !== undefined && { note }),
    };
  };
  const type = validatorOf(shape === "array" ? (lines) => (lines as unknown[]).map(line) : line);
  return {
    item: {
      area: { type: "string", index: true },
      lines: shape === "map" ? { type, merge: shape } : { type },
      answers: { merge, type: validatorOf((answer) => (statuses.includes(answer) ? answer : reject())) },
    },
  };
};

export const twoVersions = async (world: World): Promise<void> => {
  const { dice } = world;
  const [shape, merge] = [dice.pick(Object.keys(SHAPES) as Shape[]), dice.pick(["set", "map"] as const)];
  const newer = await world.openEmptyNode({ kinds: kindsOf(true, shape, merge) });
  const older = await world.openEmptyNode({ kinds: kindsOf(false, shape, merge) });
  await newer.kinds.item.create({ area: "north" });
  world.onClose(world.product.replica.connect(asReplica(newer), asReplica(older)).disconnect);
  await older.waitFor(newer.token());
  const drawLine = (): Values => ({
    name: dice.pick(["cake", "tea"]),
    status: dice.pick(["open", "paid", "void"]),
    ...(dice.chance(0.7) && { note: dice.pick(["no nuts", "hot"]) }),
  });
  const answersOf = (...answers: string[]): unknown =>
    merge === "set" ? answers : Object.fromEntries(answers.map((answer) => [`is ${answer}`, answer]));

  const edits = await openEdits(world, older, dice.pick([older, newer]), kindsOf(false, shape, merge));
  for (const [way, write] of Object.entries(edits)) {
    const lines = [drawLine(), ...dice.several(shape === "register" ? 0 : 3, drawLine)];
    const edited = dice.pick(lines);
    const linesWith = (edit: Values) => SHAPES[shape](lines.map((one) => (one === edited ? { ...one, ...edit } : one)));
    const seen = { area: "north", lines: linesWith({}), answers: answersOf("void") };
    const uuid = await newer.kinds.item.create(seen);
    await older.waitFor(newer.token());
    const [name, topic, written, expected] = dice.chance(0.75)
      ? ["lines", `older ${way}, ${shape}`, linesWith({ name: " Pie", added: 1 }), linesWith({ name: "pie" })]
      : ["answers", `older ${way}, answers`, answersOf("paid", "void"), answersOf("paid", "void")];
    world.trace(() => `${topic}: ${canonical(written)} over ${canonical(seen)}`);
    await world.unlessCorrected(async () => {
      await expectAccepted(topic, () => write(uuid, name, written, seen));
      await newer.waitFor(older.token());
      const attributes = (await newer.kinds.item.get(uuid))?.attributes;
      expectSame(topic, attributes, { ...seen, [name]: expected }, () => "what the newer version reads");
    });
  }
};
