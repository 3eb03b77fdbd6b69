import { randomUUID } from "node:crypto";
import type { Uuid } from "@concordat/crdt";
import type { EntryJson } from "@concordat/json";
import { describe, expect, it } from "vitest";
import { openApi, problemOf } from "../testing/api-under-test.js";

describe("a transaction over HTTP", () => {
  it("a transaction applies all operations under one change ID", async () => {
    const { send, create, replica } = await openApi({ attributes: { tags: { merge: "set" } } });
    const [kept, gone] = [await create({ title: "a", tags: ["x"] }), await create({ title: "b" })];
    const [made, put] = [randomUUID(), randomUUID()];
    const response = await send("POST", "/v1/transactions", {
      operations: [
        { op: "create", uuid: made, attributes: { n: { $integer: "9007199254740993" } } },
        { op: "create", attributes: { n: 1 } },
        { op: "put", uuid: put, attributes: { n: 2 }, ifNoneMatch: "*" },
        { op: "patch", uuid: kept.uuid, attributes: { title: null, more: { a: 1 } }, ifMatch: "*" },
        { op: "patch", uuid: kept.uuid, attributes: { more: { b: 2 } } },
        { op: "modify", uuid: kept.uuid, attributes: { tags: { add: ["y"] } } },
        { op: "delete", uuid: gone.uuid },
      ],
    });
    expect(response.status).toBe(200);
    expect(response.headers.get("Concordat-Token")).toBeTruthy();
    const body = (await response.json()) as {
      changeId: { ts: number; server: string };
      results: { uuid: string; outcome: string }[];
    };
    expect(body.results.map(({ outcome }) => outcome)).toEqual([
      "created",
      "created",
      "created",
      "modified",
      "modified",
      "modified",
      "deleted",
    ]);
    expect(body.results[0]?.uuid).toBe(made);
    expect(body.changeId).toEqual({ ts: replica.ruv().get(replica.serverUuid)?.seen, server: replica.serverUuid });
    const read = (await (await send("GET", `/v1/entries/${kept.uuid}`)).json()) as EntryJson;
    expect(read.attributes).toEqual({ tags: ["x", "y"], more: { a: 1, b: 2 } });
    expect((await send("GET", `/v1/entries/${gone.uuid}`)).status).toBe(410);
  });

  it("an operation with ifValues is applied only if the attributes have the expected values", async () => {
    const attributes = {
      at: { type: "date" },
      sizes: { merge: "map" },
      stock: { merge: "counter" },
      state: {},
      note: {},
    } as const;
    const { send, create, replica } = await openApi({ attributes });
    const shown = { state: "open", at: "2026-03-05T09:00:00.000Z", sizes: { s: 1, m: 2 } };
    const uuid = (await create({ ...shown, stock: 1 })).uuid as Uuid;
    const statusOf = async (operation: object, ifValues: object) =>
      (await send("POST", "/v1/transactions", { operations: [{ ...operation, uuid, ifValues }] })).status;
    const operations = [
      { op: "modify", attributes: { stock: { increment: 1 } } },
      { op: "patch", attributes: { stock: 9 } },
      { op: "delete" },
    ];
    const { version } = (await replica.get(uuid)) ?? {};
    for (const operation of operations)
      for (const stale of [{ state: "paid" }, { state: null }, { note: "" }, { sizes: { s: 1 } }])
        expect(await statusOf(operation, { ...shown, ...stale })).toBe(412);
    expect((await replica.get(uuid))?.version).toBe(version);

    await replica.modify(uuid, { stock: { increment: 1 } });
    for (const operation of operations) expect(await statusOf(operation, { ...shown, note: null })).toBe(200);
    expect(await statusOf({ op: "delete" }, shown)).toBe(410);
  });

  it("ifValues rejects a path into an object, instead of treating the path as an absent attribute", async () => {
    const { send, create } = await openApi();
    const { uuid } = await create({ address: { town: "Bern" }, "size.eu": 42 });
    const statusOf = async (ifValues: object) =>
      (await send("POST", "/v1/transactions", { operations: [{ op: "patch", uuid, attributes: {}, ifValues }] }))
        .status;
    expect(await statusOf({ "address.town": null })).toBe(422);
    expect(await statusOf({ "address.town": "Bern" })).toBe(422);
    expect(await statusOf({ address: { town: "Bern" }, "size.eu": 42, "size.uk": null })).toBe(200);
  });

  it("an operation with `seen` writes only the client's own changes, even if the request is late or repeated", async () => {
    const { send, create } = await openApi({ attributes: { tags: { merge: "set" }, stock: { merge: "counter" } } });
    const { uuid } = await create({ title: "a", owner: "Ann", tags: ["x"], stock: 3 });
    const seen = { title: "a", owner: "Ann", tags: ["x"], stock: 3 };
    const modify = (attributes: object) =>
      send("POST", "/v1/transactions", { operations: [{ op: "modify", uuid, attributes, seen }] });
    await send("POST", `/v1/entries/${uuid}/modify`, { attributes: { owner: "Bob", tags: { add: ["y"] } } });
    for (let times = 0; times < 2; times += 1)
      expect((await modify({ ...seen, title: "b", tags: ["z"] })).status).toBe(200);
    const entry = (await (await send("GET", `/v1/entries/${uuid}`)).json()) as EntryJson;
    expect(entry.attributes).toEqual({ title: "b", owner: "Bob", tags: ["y", "z"], stock: 3 });
    const refused = await modify({ owner: "Eve" });
    expect([refused.status, (await problemOf(refused)).detail]).toEqual([412, expect.stringContaining('"owner"')]);
  });

  it.each(["modify", "put"])("a %s of a counter merges with a sale, but not with another count", async (op) => {
    const { send, create } = await openApi({ attributes: { stock: { merge: "counter" } } });
    const { uuid } = await create({ stock: 3 });
    const set = async (stock: unknown) =>
      (await (await send("POST", `/v1/entries/${uuid}/modify`, { attributes: { stock } })).json()) as EntryJson;
    const { adjustments, attributes: seen } = await set(10);
    const count = async (stock: number) => {
      const operations = [{ op, uuid, attributes: { stock }, seen, adjustments }];
      return (await send("POST", "/v1/transactions", { operations })).status;
    };
    await set({ increment: -1 });
    expect([await count(7), await count(8)]).toEqual([200, 412]);
    expect(await (await send("GET", `/v1/entries/${uuid}`)).json()).toMatchObject({ attributes: { stock: 6 } });
  });

  it("a form's count notices a count that has only confirmed the stock", async () => {
    const { send, create } = await openApi({ attributes: { stock: { merge: "counter" } } });
    const { uuid } = await create({ stock: 3 });
    const modify = (stock: unknown, form = {}) =>
      send("POST", `/v1/entries/${uuid}/modify`, { attributes: { stock }, ...form });
    const { adjustments, attributes: seen } = (await (await modify({ count: 4 })).json()) as EntryJson;
    for (const stock of [{ increment: 5 }, { count: 9 }]) await modify(stock);
    expect((await modify({ count: 8 }, { seen, adjustments })).status).toBe(412);
    expect(await (await modify({ count: 9 }, { seen, adjustments })).json()).toMatchObject({
      attributes: { stock: 9 },
    });
  });

  it("a put with `seen` creates a missing entry, and does not double-count a repeated request", async () => {
    const nodes = await Promise.all([0, 1].map(() => openApi({ attributes: { stock: { merge: "counter" } } })));
    const uuid = randomUUID();
    const seen = { title: "a", note: "x" };
    const body = { attributes: { title: "b", stock: { by: "page", step: 1, total: 2 } }, seen: {} };
    for (const { send } of nodes)
      for (const status of [201, 200]) {
        const answer = await send("PUT", `/v1/entries/${uuid}`, body);
        expect([answer.status, ((await answer.json()) as EntryJson).attributes]).toEqual([
          status,
          { title: "b", stock: 2 },
        ]);
      }
    const [{ send }] = nodes as [Awaited<ReturnType<typeof openApi>>];
    await send("PATCH", `/v1/entries/${uuid}`, { attributes: { note: "x", owner: "Bob" } });
    const operations = [{ op: "put", uuid, attributes: { title: "b" }, seen: { ...seen, title: "b" } }];
    expect((await send("POST", "/v1/transactions", { operations })).status).toBe(200);
    const entry = (await (await send("GET", `/v1/entries/${uuid}`)).json()) as EntryJson;
    expect(entry.attributes).toEqual({ title: "b", owner: "Bob", stock: 2 });
    expect((await send("POST", "/v1/entries", body)).status).toBe(422);
  });

  it("a put with a non-empty `seen` does not create a missing or deleted entry", async () => {
    const { send, create, replica } = await openApi();
    const [absent, deleted] = [randomUUID(), (await create({ title: "a" })).uuid];
    await send("DELETE", `/v1/entries/${deleted}`);
    const body = { attributes: { title: "b" }, seen: { title: "a" } };
    expect((await send("PUT", `/v1/entries/${absent}`, body)).status).toBe(404);
    expect((await send("PUT", `/v1/entries/${deleted}`, body)).status).toBe(410);
    const operations = [{ op: "put", uuid: absent, ...body }];
    expect((await send("POST", "/v1/transactions", { operations })).status).toBe(404);
    expect((await replica.list()).entries).toEqual([]);
  });

  it("the fast path for plain puts behaves like the normal path, and rejects invalid puts", async () => {
    const { send, replica } = await openApi();
    const uuid = randomUUID();
    const at = (operation: object) => send("POST", "/v1/transactions", { operations: [{ op: "put", ...operation }] });
    const plain = { title: "a", n: 1, isNew: true };
    expect(await (await at({ uuid: uuid.toUpperCase(), attributes: plain })).json()).toMatchObject({
      results: [{ uuid, outcome: "created" }],
    });
    expect((await replica.get(uuid as Uuid))?.attributes).toEqual(plain);
    const invalid = { status: 422, code: "invalid_body", operation: 0 };
    expect(await problemOf(await at({ uuid: `${uuid}0`, attributes: plain }))).toMatchObject(invalid);
    expect(await problemOf(await at({ uuid, attributes: "a" }))).toMatchObject(invalid);
    expect(await problemOf(await at({ uuid, more: plain }))).toMatchObject(invalid);
    expect(await problemOf(await at({ uuid, attributes: { title: null } }))).toMatchObject({
      status: 422,
      operation: 0,
    });
  });

  it("reports the operation that violates a constraint, although constraints are checked at commit", async () => {
    const { send, create } = await openApi({ attributes: { name: { unique: true }, title: { required: true } } });
    const { uuid } = await create({ name: "taken", title: "a" });
    const attributes = { title: "b" };
    const at = (operations: readonly unknown[]) => send("POST", "/v1/transactions", { operations });
    const creation = (more: object) => ({ op: "create", attributes: { ...attributes, ...more } });
    expect(await problemOf(await at([creation({}), creation({ name: "taken" }), creation({})]))).toMatchObject({
      status: 409,
      code: "unique_violation",
      operation: 1,
    });
    expect(await problemOf(await at([creation({}), { op: "patch", uuid, attributes: { title: null } }]))).toMatchObject(
      {
        status: 422,
        code: "entry_invalid",
        operation: 1,
      },
    );
    // A unique value is available if the same transaction releases it.
    const swap = [{ op: "patch", uuid, attributes: { name: "free" } }, creation({ name: "taken" })];
    expect((await at(swap)).status).toBe(200);
  });

  it.each([
    ["a missing entry", { op: "delete", uuid: randomUUID() }, 404, "entry_not_found"],
    ["a precondition", { op: "patch", uuid: "SELF", attributes: {}, ifMatch: '"x"' }, 412, "precondition_failed"],
    ["an entry that exists", { op: "create", uuid: "SELF", attributes: {} }, 409, "entry_exists"],
    ["a nested null", { op: "put", uuid: "SELF", attributes: { a: [null] } }, 422, "invalid_body"],
    ["an unknown operation", { op: "upsert", uuid: "SELF" }, 422, "invalid_body"],
    ["an unknown property", { op: "delete", uuid: "SELF", force: true }, 422, "invalid_body"],
    ["no uuid", { op: "delete" }, 422, "invalid_body"],
    ["a truncated UUID", { op: "delete", uuid: "0190f6e4" }, 422, "invalid_body"],
    ["no attributes", { op: "put", uuid: "SELF" }, 422, "invalid_body"],
    ["no operation", null, 422, "invalid_body"],
  ])("rolls back a transaction because of %s, and reports the failing operation", async (_, wrong, status, code) => {
    const { send, create } = await openApi();
    const { uuid } = await create({ title: "a" });
    const second = JSON.parse(JSON.stringify(wrong).replace("SELF", uuid)) as unknown;
    const response = await send("POST", "/v1/transactions", {
      operations: [{ op: "patch", uuid, attributes: { title: "b" } }, second],
    });
    expect(response.headers.get("Concordat-Token")).toBeNull();
    expect(await problemOf(response)).toMatchObject({ status, code, operation: 1 });
    expect(((await (await send("GET", `/v1/entries/${uuid}`)).json()) as EntryJson).attributes).toEqual({ title: "a" });
  });

  it.each([[{}], [[]], [{ operations: [] }], [{ operations: {} }], [{ operations: [], more: 1 }]])(
    "rejects the transaction body %j",
    async (body) => {
      const { send } = await openApi();
      const response = await send("POST", "/v1/transactions", body);
      expect(await problemOf(response)).toMatchObject({ status: 422, code: "invalid_body" });
    },
  );
});
