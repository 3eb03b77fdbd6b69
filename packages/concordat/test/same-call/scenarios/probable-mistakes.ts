// Makes one of the "Rejected calls" in docs/reference/typescript-api.md. It must fail, and change nothing.
import type { Kinds, Uuid } from "@concordat/replica";
import { expectSame, rejectionOf } from "../difference.js";
import { httpClientOf } from "../interfaces/http-client.js";
import type { Database } from "../interfaces/typed-calls.js";
import { validatorOf } from "../model/value-types.js";
import { asReplica, type Node, type World } from "../world.js";

const KINDS: Kinds = {
  item: {
    area: { type: "string", index: true },
    code: { type: "string", unique: true },
    due: { type: "date" },
    // This validator rejects its own output.
    length: { type: validatorOf((input) => (input as string).normalize().length) },
  },
};

interface Situation {
  readonly world: World;
  readonly node: Node;
  /** The node or its client. */
  readonly database: Database;
  /** An existing item. */
  readonly uuid: Uuid;
}

type Mistake = (situation: Situation) => Promise<unknown>;

const IMPOSSIBLE_DATE = "2021-02-30T00:00:00Z";

const patch = ({ node, uuid }: Situation, attributes: object) =>
  httpClientOf(node)("PATCH", `/entries/${uuid}`, { attributes });

const importCell = ({ node, uuid, world }: Situation, column: string, cell: string) =>
  world.product.importFile.importFile(
    asReplica(node),
    world.writeFile("mistake.csv", `uuid,${column}\n${uuid},${cell}\n`),
    { kind: "item" },
  );

const ON_BOTH: Readonly<Record<string, Mistake>> = {
  "30 February": ({ database, uuid }) => database.kinds.item.modify(uuid, { due: IMPOSSIBLE_DATE }),
  "unconverted value": ({ database, uuid }) => database.kinds.item.modify(uuid, { length: "abc" }),
  "invalid date bound": ({ database }) => database.kinds.item.query({ where: { due: { gte: "05/01/2020" } } }),
  "async filter": ({ database }) => database.kinds.item.query({ filter: async () => false }),
  "inherited condition": ({ database }) => database.kinds.item.deleteAll(Object.create({ code: "other" })),
};

const ON_NODE: Readonly<Record<string, Mistake>> = {
  ...ON_BOTH,
  "blank key": ({ node }) => node.kinds.item.save({ area: "north", code: "" }),
  "blank key over HTTP": ({ node }) =>
    httpClientOf(node)("POST", "/transactions", {
      operations: [{ op: "save", kind: "item", attributes: { code: "" } }],
    }),
  "undeclared attribute over HTTP": (situation) => patch(situation, { price: 1 }),
  "undeclared attribute in an import": (situation) => importCell(situation, "price", "1"),
  "30 February over HTTP": (situation) => patch(situation, { due: IMPOSSIBLE_DATE }),
  "failed call without await": ({ node, uuid }) =>
    node.transact(async ({ kinds }) => {
      void kinds.item.modify("00000000-0000-4000-8000-000000000000", { code: "b" });
      await kinds.item.modify(uuid, { code: "b" });
    }),
};

const ON_CLIENT: Readonly<Record<string, Mistake>> = {
  ...ON_BOTH,
  "ignored option": ({ database }) => database.kinds.item.deleteAll({}, { dryRun: true }),
};

export const probableMistake = async (world: World): Promise<void> => {
  const isOnClient = world.dice.chance(0.3);
  const [name, mistake] = world.dice.pick(Object.entries(isOnClient ? ON_CLIENT : ON_NODE));
  const topic = `${name} on a ${isOnClient ? "client" : "node"}`;
  const node = await world.openEmptyNode({ kinds: KINDS });
  const uuid = await node.kinds.item.create({ area: "north", code: "a" });
  const database = isOnClient ? await world.openDevice(node, KINDS) : node;
  const situation = { world, node, database, uuid };

  const before = await database.kinds.item.query();
  const rejection = await rejectionOf(() => mistake(situation));
  expectSame(topic, rejection !== undefined, true, () => "whether the call is rejected");
  expectSame(topic, await database.kinds.item.query(), before, () => "the items after the rejection");
};
