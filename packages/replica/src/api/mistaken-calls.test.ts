import type { Uuid } from "@concordat/crdt";
import { memoryStorage, type Storage } from "@concordat/storage";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import {
  type AttributeChanges,
  checkBackup,
  defineKinds,
  openReplica,
  ReplicaError,
  restoreStorage,
  type Schema,
  type Transaction,
} from "../index.js";
import { closeAll, expectSound, type TestNode, testNode } from "../testing/test-topology.js";

let node: TestNode;

beforeEach(async () => {
  node = await testNode("a");
});

afterEach(async () => {
  await expectSound([node]);
  await closeAll([node]);
});

describe("a UUID argument", () => {
  const lower = "3f2504e0-4f89-41d3-9a0c-0305e82c3301" as Uuid;
  const upper = lower.toUpperCase() as Uuid;

  test("every method accepts a UUID in upper or lower case", async () => {
    const { replica } = node;
    expect(await replica.create({ title: "Ada" }, { uuid: upper })).toBe(lower);
    await replica.modify(upper, { title: "Ada L." });
    const [entry] = (await replica.list()).entries;
    expect(entry).toMatchObject({ uuid: lower, attributes: { title: "Ada L." } });
    expect([await replica.get(upper), await replica.get(lower)]).toEqual([entry, entry]);
    expect(await replica.getMany([upper])).toEqual([entry]);
    expect(await replica.lookup(upper)).toMatchObject({ kind: "live", entry });
    expect((await replica.list({ after: upper })).entries).toEqual([]);
    await replica.transact((tx) => tx.put(upper, {}));
    await replica.delete(upper);
    expect((await replica.list()).entries).toEqual([]);
  });

  test.each(["", "Ada", lower.slice(1), `${lower}0`, undefined, 7, null])(
    "rejects the invalid UUID %j",
    async (none) => {
      const { replica } = node;
      const uuid = none as Uuid;
      const calls = [
        () => replica.get(uuid),
        () => replica.lookup(uuid),
        () => replica.getMany([lower, uuid]),
        () => replica.modify(uuid, {}),
        () => replica.delete(uuid),
        () => replica.transact((tx) => tx.put(uuid, {})),
        () => replica.transact((tx) => tx.get(uuid)),
      ];
      for (const call of calls) await expect(call()).rejects.toMatchObject({ code: "invalid_argument" });
    },
  );
});

test.each([0, -1, 2.5, Number.NaN, "10", null])("rejects the invalid page limit %j", async (none) => {
  const limit = none as number;
  const { replica } = node;
  await replica.setSchema({ title: { index: true } });
  const calls = [
    () => replica.list({ limit }),
    () => replica.find({ attribute: "title", value: "x", limit }),
    () => replica.conflicts({ limit }),
  ];
  for (const call of calls) await expect(call()).rejects.toMatchObject({ code: "invalid_argument" });
});

test("a very large limit returns all entries in one page", async () => {
  const { replica } = node;
  await replica.create({ title: "x" });
  expect((await replica.list({ limit: Number.POSITIVE_INFINITY })).entries).toHaveLength(1);
});

test("rejects a plain function as a validator", () => {
  const kinds = { sale: { cents: { validate: (cents: number) => cents >= 0 } } };
  expect(() => defineKinds(kinds as never)).toThrow(expect.objectContaining({ code: "invalid_schema" }));
});

test.each(["type", "validate"])("the JSON of the kinds shows a callable Standard Schema in %s", (rule) => {
  const standard = { version: 1, vendor: "test", validate: (value: unknown) => ({ value }) };
  const callable = Object.assign(() => undefined, { "~standard": standard });
  const kinds = defineKinds({ sale: { cents: { [rule]: callable } } } as never);
  expect(JSON.parse(JSON.stringify(kinds))).toEqual({ sale: { cents: { [rule]: {} } } });
});

test("rejects a misspelled rule with an error that names it, and keeps the current schema", async () => {
  const misspelt = { email: { uniqe: true } } as Schema;
  const refusal = { code: "invalid_schema", message: expect.stringMatching(/"email".*"uniqe".*unique/) };
  await expect(openReplica({ storage: memoryStorage(), attributes: misspelt })).rejects.toMatchObject(refusal);
  await node.replica.setSchema({ email: { unique: true } });
  await expect(node.replica.setSchema(misspelt)).rejects.toMatchObject(refusal);
  await node.replica.create({ email: "ada@example.com" });
  await expect(node.replica.create({ email: "ada@example.com" })).rejects.toMatchObject({ code: "unique_violation" });
});

test.each<unknown>(["title", 7, null, [["a"]], new Map([["title", "b"]]), new FormData(), Promise.resolve({})])(
  "rejects attributes that are not an object, and changes nothing: %s",
  async (none) => {
    // The compiler would reject these values, but they can still come from untyped input such as a request body.
    const given = none as Record<string, never>;
    const kinds = defineKinds({ file: { sizes: { merge: "map" }, title: { index: true } } });
    const replica = await openReplica({ storage: memoryStorage(), kinds });
    const { file } = replica.kinds;
    const uuid = await file.create({ title: "a", sizes: { s: 1 } });
    const before = await replica.get(uuid);
    const calls = [
      () => file.create(given),
      () => file.create({}, given),
      () => file.put(uuid, given),
      () => file.modify(uuid, given),
      () => file.modify(uuid, { sizes: given }),
      () => file.query(given),
      () => file.count(given),
      () => replica.create(given),
      () => replica.transact((tx) => tx.put(uuid, given)),
      () => replica.modify(uuid, given),
      () => replica.count(given),
    ];
    for (const call of calls) await expect(call(), `${call}`).rejects.toBeInstanceOf(ReplicaError);
    expect((await replica.list()).entries).toEqual([before]);
    await replica.close();
  },
);

test("the error for an invalid value names the attribute", async () => {
  const { replica } = node;
  await replica.setSchema({ labels: { merge: "set" }, sizes: { merge: "map" }, visits: { merge: "counter" } });
  const uuid = await replica.create({ visits: Number.MAX_SAFE_INTEGER });
  const slips: readonly (readonly [string, unknown])[] = [
    ["labels", "new"],
    ["labels", { add: "new" }],
    ["sizes", 3],
    ["sizes", { set: 3 }],
    ["visits", "one"],
    ["visits", { increment: 0.5 }],
    ["visits", { increment: 1 }],
    ["title", { add: ["new"] }],
    ["title", null],
  ];
  for (const [name, slip] of slips) {
    const message = expect.stringContaining(`attribute "${name}": `);
    const changes = { [name]: slip } as AttributeChanges;
    await expect(replica.modify(uuid, changes)).rejects.toMatchObject({ code: "invalid_change", message });
  }
});

describe("calling the replica inside a transaction fails immediately instead of deadlocking", () => {
  const slips: readonly (readonly [string, (tx: Transaction) => Promise<unknown>])[] = [
    ["a call at the start", () => node.replica.create({})],
    ["a call after a read", (tx) => after(tx.create({}), () => node.replica.create({}))],
    ["a call in a callback", (tx) => tx.create({}).then((uuid) => node.replica.delete(uuid))],
    ["beside others", (tx) => Promise.all([tx.create({}), node.replica.transact((other) => other.create({}))])],
    ["a call after a timer", () => after(new Promise(setImmediate), () => node.replica.setSchema({}))],
    ["a call of close", () => node.replica.close()],
    ["to purge", () => node.replica.purge()],
  ];

  const after = async (first: Promise<unknown>, then: () => Promise<unknown>): Promise<unknown> => {
    await first;
    return then();
  };

  test.each(slips)("rejects %s inside a transaction", async (_, slip) => {
    const waiting = node.replica.transact(slip);
    const later = node.replica.create({ title: "somebody else's" });
    await expect(waiting).rejects.toMatchObject({
      code: "invalid_change",
      message: expect.stringContaining("transact("),
    });
    expect(await node.replica.get(await later)).toBeDefined();
    expect((await node.replica.list()).entries).toHaveLength(1);
  });

  test("other callers can queue writes while a transaction is running", async () => {
    let resolve = (): void => undefined;
    const running = node.replica.transact(async (tx) => {
      await new Promise<void>((done) => {
        resolve = done;
      });
      return tx.create({});
    });
    await new Promise(setImmediate);
    const other = node.replica.create({});
    resolve();
    expect(await node.replica.getMany([(await running).result, await other])).not.toContain(undefined);
  });
});

test.each([
  ["./data", 'lmdbStorage("./data")'],
  [memoryStorage, "Call the function"],
  [undefined, "missing"],
  [{}, "lmdbStorage"],
])("rejects an invalid storage option, and says how to fix it: %s", async (storage, remedy) => {
  const opened = openReplica({ storage: storage as Storage });
  await expect(opened).rejects.toMatchObject({ code: "invalid_argument", message: expect.stringContaining(remedy) });
});

test.each(["./backup", new Uint8Array(8), undefined])("rejects a backup that is not a stream: %s", async (none) => {
  const backup = none as unknown as AsyncIterable<Uint8Array>;
  const refused = { code: "invalid_argument", message: expect.stringContaining("createReadStream") };
  await expect(node.replica.restore({ backup })).rejects.toMatchObject(refused);
  await expect(checkBackup(backup)).rejects.toMatchObject(refused);
});

test("the error for an unknown supplier is a complete sentence", async () => {
  const message = "repl://x is not a supplier of this node. This node pulls from no partner.";
  await expect(node.replica.refresh({ from: "repl://x" })).rejects.toMatchObject({ code: "unknown_partner", message });
});

test("rejects a misspelled partner option both at startup and later", async () => {
  const partners = [{ origin: "repl://x", type: "allow-pull", automaticRefesh: true }] as never;
  const refused = expect.objectContaining({ message: expect.stringContaining('Did you mean "automaticRefresh"') });
  expect(() => node.replica.setPartners(partners)).toThrow(refused);
  await expect(openReplica({ storage: memoryStorage(), partners })).rejects.toEqual(refused);
});

test("maintenance methods reject unknown options", async () => {
  const { replica } = node;
  const unknown = { dryRun: true } as object;
  const backup = replica.backup();
  const calls = [
    () => replica.refresh(unknown),
    () => replica.restore({ backup, ...unknown }),
    () => restoreStorage({ storage: memoryStorage(), backup, ...unknown }),
    () => checkBackup(backup, unknown),
    () => replica.compact(unknown),
    () => replica.verify(unknown),
    () => replica.compareWith("repl://x", unknown),
    () => replica.conflicts(unknown),
    () => replica.waitFor(replica.token(), unknown),
    () => replica.waitUntilSent(unknown),
    async () => replica.backup(unknown),
    async () => replica.changes(unknown),
    async () => replica.adjust(unknown),
    async () => replica.reconnectPartner("repl://x", unknown),
  ];
  for (const call of calls) await expect(call(), `${call}`).rejects.toThrow('Unknown option "dryRun"');
});

test("rejects invalid option values instead of misinterpreting them", async () => {
  const { replica } = node;
  const open = (options: object) => () => openReplica({ storage: memoryStorage(), ...options });
  const partner = (options: object) => open({ partners: [{ origin: "repl://x", type: "allow-pull", ...options }] });
  const calls = [
    [open({ uniqueConflict: "latest" }), 'uniqueConflict must be one of "earliest", "all", but got "latest"'],
    [open({ pollIntervalMs: "15s" }), "pollIntervalMs must be a number of milliseconds"],
    [partner({ type: "push" }), "type must be one of"],
    [partner({ reads: ["north"] }), "site: { reads, writes }"],
    [() => replica.refresh({ discardLocalChanges: "false" as never }), "discardLocalChanges must be true or false"],
    [async () => replica.adjust({ changelogMaxAgeMs: Number.NaN }), "but got NaN"],
  ] as const;
  for (const [call, message] of calls) await expect(call()).rejects.toThrow(message);
});

test("the error for an unknown option of modify names only the public options", async () => {
  const replica = await openReplica({ storage: memoryStorage() });
  const uuid = await replica.create({ name: "Tea" });
  await expect(replica.modify(uuid, { name: "Coffee" }, { always: true } as object)).rejects.toThrow(
    'Unknown option "always". Valid options are: ifVersion, seen, adjustments.',
  );
  await replica.close();
});

test("openReplica rejects every unknown option, also in a partner", async () => {
  const open = (options: object) => openReplica({ storage: memoryStorage(), ...options });
  await expect(open({ httpPort: 8080 })).rejects.toThrow('Unknown option "httpPort". Valid options are');
  await expect(open({ changelog_max_age_ms: 1 })).rejects.toThrow('Did you mean "changelogMaxAgeMs"?');
  const partners = [{ origin: "repl://x", type: "allow-pull", label: "Leeds" }];
  await expect(open({ partners })).rejects.toMatchObject({ code: "invalid_argument" });
  const replica = await open({ httpPort: undefined });
  await replica.close();
});

test("accepts attributes in an object with a custom toStringTag", async () => {
  class Note {
    title = "a";
    get [Symbol.toStringTag]() {
      return "Note";
    }
  }
  const uuid = await node.replica.create(new Note() as unknown as { title: string });
  expect((await node.replica.get(uuid))?.attributes).toEqual({ title: "a" });
});
