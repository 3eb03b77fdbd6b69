// Runs the same calls twice. In the second run, the application overwrites every argument right after the call, and
// every result as soon as it arrives. Both runs must return and store the same data.

import { defineKinds, type Uuid } from "@concordat/replica";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Device, SyncWorld } from "../testing/sync-world.js";

const KINDS = defineKinds({
  dish: {
    area: { type: "string", index: true },
    code: { type: "string", unique: true },
    price: { type: "integer", ordered: true },
    options: { type: "json", default: [{ label: "plain" }] },
    extras: { type: "json", required: true, default: {} },
    allergens: { merge: "set", type: "string", default: [] },
    notes: { merge: "map" },
    sold: { merge: "counter" },
    addedAt: { type: "date" },
    icon: { type: "bytes" },
  },
  line: { area: { type: "string" }, dish: { reference: "dish" } },
});

type Method = (...given: unknown[]) => unknown;
type Methods = Readonly<Record<string, Method>>;

/** A replica, a client or a transaction, without the types that are inferred from the schema. */
interface Database {
  readonly kinds: Readonly<Record<string, Methods>>;
}

const price = fc.nat(3);
const options = price.map((cents) => [{ label: "large", cents }]);
const values = fc.record(
  {
    price,
    options,
    allergens: fc.subarray(["milk", "nuts"]),
    notes: price.map((stars) => ({ chef: { stars } })),
    addedAt: price.map((day) => new Date(day * 86_400_000)),
    icon: price.map((byte) => Uint8Array.of(byte, 1)),
  },
  { requiredKeys: [] },
);
const changes = fc.oneof(
  values,
  fc.constant({ allergens: { add: ["egg"], remove: ["milk"] }, sold: { increment: 2 } }),
  fc.constant({ notes: { set: { guest: { stars: 1 } }, remove: ["chef"] } }),
);
const where = fc.oneof(
  fc.constant({}),
  price.map((gte) => ({ price: { gte } })),
  options.map((eq) => ({ options: { eq } })),
  price.map((byte) => ({ or: [{ icon: Uint8Array.of(byte, 1) }, { price: { in: [0, byte] } }] })),
);

/** Stands for the UUID of the dish that every run starts with. */
const FIRST = "first";

const callOf = (target: string, method: string, ...given: fc.Arbitrary<unknown>[]) =>
  fc.tuple(...given).map((all) => ({ target, method, given: all }));
const is = fc.constant;

const call = fc.oneof(
  callOf(
    "dish",
    "create",
    values.map((some) => ({ ...some, area: "north" })),
  ),
  callOf("dish", "modify", is(FIRST), changes),
  callOf(
    "dish",
    "modify",
    is(FIRST),
    values,
    values.map((seen) => ({ seen })),
  ),
  callOf("dish", "modify", is(FIRST), changes, is({ ifVersion: "0" })),
  callOf("dish", "put", is(FIRST), values),
  callOf(
    "dish",
    "save",
    values.map((some) => ({ ...some, area: "north", code: "a" })),
  ),
  callOf("dish", "modifyAll", where, changes),
  callOf("dish", "modifyAll", where, changes, is({ batchSize: 1 })),
  callOf(
    "dish",
    "deleteAll",
    price.map((eq) => ({ price: { eq }, code: { present: false } })),
  ),
  callOf("dish", "expect", is(FIRST), values),
  callOf("dish", "get", is(FIRST)),
  callOf("dish", "getMany", is([FIRST, FIRST])),
  callOf(
    "dish",
    "query",
    where.map((some) => ({ where: some, include: { "line.dish": true } })),
  ),
  callOf("dish", "query", is({ search: "a", searchIn: ["code"], orderBy: ["price"], missing: "last" })),
  callOf(
    "dish",
    "first",
    where.map((some) => ({ where: some })),
  ),
  callOf("dish", "count", where),
  callOf(
    "dish",
    "max",
    is("price"),
    where.map((some) => ({ where: some })),
  ),
  callOf(
    "dish",
    "totals",
    where.map((some) => ({ where: some, of: "addedAt", by: ["icon"] })),
  ),
  callOf("dish", "history", is(FIRST), is({ limit: 2 })),
  callOf(
    "line",
    "query",
    where.map((some) => ({ where: { dish: { where: some } }, include: { dish: true } })),
  ),
  callOf(
    "",
    "create",
    values.map((some) => ({ ...some, kind: "dish", area: "north" })),
  ),
  callOf("", "modify", is(FIRST), changes),
  callOf("", "lookup", is(FIRST)),
  callOf("", "list", is({ limit: 1 })),
  callOf("", "conflicts", is({ limit: 1 })),
);

type Call = typeof call extends fc.Arbitrary<infer T> ? T : never;

const step = fc.record({ calls: fc.array(call, { minLength: 1, maxLength: 3 }), isTransaction: fc.boolean() });

type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

/** Copies a value into ordinary objects, and replaces `FIRST`. */
const cloned = (value: unknown, first?: Uuid): unknown => {
  if (value === FIRST) return first;
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Date || value instanceof Uint8Array) return structuredClone(value);
  if (Array.isArray(value)) return value.map((one) => cloned(one, first));
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, cloned(one, first)]));
};

/** Changes everything that is reachable from `value`. It throws if a part is frozen. */
const overwrite = (value: unknown, visited = new Set<unknown>()): void => {
  if (typeof value !== "object" || value === null || visited.has(value)) return;
  visited.add(value);
  if (value instanceof Date) value.setTime(7);
  else if (value instanceof Uint8Array) value.fill(7);
  else {
    for (const [name, member] of Object.entries(value)) {
      overwrite(member, visited);
      if (Object.getOwnPropertyDescriptor(value, name)?.get === undefined) Object.assign(value, { [name]: 7 });
    }
    Object.assign(value, Array.isArray(value) ? { [value.length]: 7 } : { added: 7 });
  }
};

/** Returns everything that the calls have returned, and the final entries. */
const run = async (side: "replica" | "client", steps: readonly Step[], spoil: (value: unknown) => void) => {
  const world = new SyncWorld({ replica: { kinds: KINDS, area: "area", history: true } });
  const node = await world.addNode();
  world.rights.set("ann", { user: "ann", reads: ["north"], writes: ["north"], kinds: ["dish", "line"] as never });
  const client = await new Device(world, "ann").openTab({ kinds: KINDS });
  const db = (side === "client" ? client : node.db) as unknown as Database & Methods;
  const { dish, line } = db.kinds as Record<"dish" | "line", Methods>;
  const first = (await dish.create?.({ area: "north", code: "a", price: 1 })) as Uuid;
  await line.create?.({ area: "north", dish: first });

  const returned: unknown[] = [];
  const record = (result: unknown): void => {
    returned.push(cloned(result));
    spoil(result);
  };
  const invoke = (methods: Methods | undefined, method: string, given: readonly unknown[]): unknown => {
    const own = cloned(given, first) as unknown[];
    const result = methods?.[method]?.(...own);
    for (const argument of own) spoil(argument);
    return result;
  };
  const callAll = async (on: Database, calls: readonly Call[]): Promise<void> => {
    for (const { target, method, given } of calls) {
      const result = invoke(target ? on.kinds[target] : (on as unknown as Methods), method, given);
      record(await Promise.resolve(result).catch((error: unknown) => Object(error).code ?? String(error)));
    }
  };
  const follow = (method: string, given: object) =>
    (invoke(dish, method, [given]) as AsyncIterable<unknown>)[Symbol.asyncIterator]();
  const lives = [
    follow("live", { where: { area: { in: ["north"] } }, orderBy: "price", missing: "last" }),
    follow("live", { include: { "line.dish": true } }),
    follow("live", { orderBy: ["price"], reverse: true, limit: 1 }),
    follow("liveTotals", { of: "sold", by: ["icon"] }),
  ];
  for (const live of lives) record((await live.next()).value);

  for (const { calls, isTransaction } of steps) {
    world.nowMs += 1_000;
    if (isTransaction) record(await db.transact?.((transaction: Database) => callAll(transaction, calls)));
    else await callAll(db, calls);
    await client.sync();
    record(client.status());
  }
  // A live query yields only after a change, and may skip the states in between.
  await dish.create?.({ area: "north", code: "last", price: 99, icon: Uint8Array.of(9, 9, 9) });
  for (const live of lives) {
    let result: { readonly entries?: unknown } | undefined;
    do result = (await live.next()).value;
    while (!JSON.stringify(result).includes('"2":9'));
    record(Array.isArray(result) ? result : result?.entries);
    await live.return?.();
  }
  await client.sync();
  record(await node.db.list());
  await world.close();
  return returned;
};

test.for(["replica", "client"] as const)("a %s shares no memory with the application", { timeout: 120_000 }, (side) =>
  fc.assert(
    fc.property(fc.array(step, { maxLength: 6 }), async (steps) => {
      expect(await run(side, steps, overwrite)).toEqual(await run(side, steps, () => undefined));
    }),
  ),
);
