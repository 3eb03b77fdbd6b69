// An older application edits what a newer one has written, as in docs/guides/schema-changes.md. The newer version has
// added the member `note` and the status "void". Each interface of the older version must change only the edited part.
import type { Kinds, Uuid } from "@concordat/replica";
import { expectAccepted, expectSame } from "../difference.js";
import { sendWrites } from "../interfaces/client.js";
import { httpClientOf } from "../interfaces/http-client.js";
import { toMergePatch } from "../interfaces/json-form.js";
import { reject } from "../model/rejection.js";
import { TYPES, validatorOf } from "../model/value-types.js";
import { canonical, type Values } from "../model/values.js";
import { asReplica, type Node, type World } from "../world.js";

/** The ways in which an attribute can hold lines. */
const SHAPES = {
  register: (lines: Values[]) => lines[0],
  map: (lines: Values[]) => ({ ...lines }),
  array: (lines: Values[]) => lines,
};

type Shape = keyof typeof SHAPES;

type Write = (uuid: Uuid, name: string, value: unknown, seen: Values) => Promise<unknown>;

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

  for (const [way, write] of Object.entries(await openWrites(world, older, newer, kindsOf(false, shape, merge)))) {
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

const openWrites = async (world: World, older: Node, newer: Node, kinds: Kinds): Promise<Record<string, Write>> => {
  const send = httpClientOf(older);
  const device = await world.openDevice(world.dice.pick([older, newer]), kinds);
  const importLine = (line: Values, replace: boolean) =>
    world.product.importFile.importFile(asReplica(older), world.writeFile("line.ndjson", JSON.stringify(line)), {
      replace,
    });
  return {
    library: (uuid, name, value, seen) => older.kinds.item.put(uuid, { ...seen, [name]: value }),
    seen: async (uuid, name, value, seen) => {
      for (const _ of ["first", "second"]) await older.kinds.item.modify(uuid, { [name]: value }, { seen });
    },
    client: async (uuid, name, value) => {
      await device.sync();
      await device.kinds.item.modify(uuid, { [name]: value });
      await sendWrites(device);
    },
    HTTP: (uuid, name, value, seen) =>
      send("PATCH", `/entries/${uuid}`, { attributes: { [name]: toMergePatch(seen[name], value) } }),
    import: (uuid, name, value, seen) =>
      importLine({ uuid, attributes: { ...seen, kind: "item", [name]: value } }, true),
    export: async (uuid, name, value) => {
      const entry = JSON.parse(await send("GET", `/entries/${uuid}`));
      await importLine({ ...entry, attributes: { ...entry.attributes, [name]: value } }, false);
    },
  };
};
