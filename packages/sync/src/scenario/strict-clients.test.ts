// A client reports the probable mistakes in its own calls. Once a transaction is queued, nothing judges it any more.
import * as v from "valibot";
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { Device, SyncWorld } from "../testing/sync-world.js";

const kinds = {
  task: {
    area: { type: "string" },
    due: { type: "date" },
    hours: { type: v.pipe(v.string(), v.transform(Number)) },
  },
} as const;

// biome-ignore lint/suspicious/noExplicitAny: most of these mistakes are only possible without types.
type Untyped = any;

afterEach(() => void vi.restoreAllMocks());

const start = async (rights = {}) => {
  const printed = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  const world = new SyncWorld({ replica: { kinds } });
  onTestFinished(() => world.close());
  const node = await world.addNode();
  node.db.adjust({ strict: true });
  world.grant("ann", ["north"], { kinds: ["task"], ...rights });
  const device = new Device(world, "ann");
  const open = async (strict: boolean): Promise<Untyped> => device.openTab({ kinds, strict });
  return { node, open, printed };
};

const US_DATE = { due: { lt: "05/01/2020" } };

describe.each<[string, string, (task: Untyped, db: Untyped) => Promise<unknown>]>([
  ["30 February", "invalid_change", (task) => task.create({ area: "north", due: "2021-02-30" })],
  ["30 February in a bulk write", "invalid_change", (task) => task.modifyAll({}, { due: "2021-02-30" })],
  ["an unconverted value", "invalid_change", (task) => task.create({ area: "north", hours: "7" })],
  ["a date bound that is no date", "invalid_argument", (task) => task.sum("hours", { where: US_DATE })],
  [
    "a bound in a transaction",
    "invalid_argument",
    (_, db) => db.transact((tx: Untyped) => tx.kinds.task.count(US_DATE)),
  ],
  ["an async filter", "invalid_argument", (task) => task.query({ filter: async () => false })],
  ["an inherited condition", "invalid_argument", (task) => task.deleteAll(Object.create({ area: "south" }))],
  ["an option of deleteAll", "invalid_argument", (task) => task.deleteAll({}, { dryRun: true })],
  ["an option of modifyAll", "invalid_argument", (task) => task.modifyAll({}, { area: "x" }, { batchSize: 1 })],
])("%s", (_, code, call) => {
  test("is rejected by strict, and otherwise prints one warning", async () => {
    const { open, printed } = await start();
    const strict = await open(true);
    await strict.kinds.task.create({ area: "north" });
    const before = await strict.kinds.task.query();
    await expect(call(strict.kinds.task, strict)).rejects.toMatchObject({ code });
    expect(await strict.kinds.task.query()).toEqual(before);
    const lenient = await open(false);
    await call(lenient.kinds.task, lenient);
    await call(lenient.kinds.task, lenient);
    expect(printed).toHaveBeenCalledTimes(1);
  });
});

test("neither a strict client nor a strict node judges a queued transaction", async () => {
  const allows = async (_: unknown, tx: Untyped) => (await tx.kinds.task.count(US_DATE)) === 0;
  const { node, open } = await start({ allows });
  const earlier = await open(false);
  const uuid = await earlier.kinds.task.create({ area: "north", due: "2021-02-30", hours: "7" });
  await earlier.close();
  const strict = await open(true);
  await strict.kinds.task.modify(uuid, (await strict.kinds.task.get(uuid)).attributes);
  await strict.sync();
  expect((await node.db.get(uuid))?.attributes).toMatchObject({ due: "2021-03-02T00:00:00.000Z", hours: "7" });
});
