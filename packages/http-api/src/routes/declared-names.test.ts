// HTTP writes use the entry's kind: they accept declared names, start from defaults, and reject undeclared names.
import { domainRules } from "@concordat/replica";
import { describe, expect, test } from "vitest";
import { openApi, problemOf } from "../testing/api-under-test.js";

const kinds = {
  product: {
    code: { type: "string", unique: true },
    cents: { type: "integer", stored: "price" },
    // The name `title` is declared for one attribute, and stored for another.
    title: { type: "string", stored: "label" },
    heading: { type: "string", stored: "title" },
    settings: { type: "json", default: { theme: "dark", size: 1 }, stored: "options" },
    added: { type: "date" },
  },
} as const;

const UUID = "3f2504e0-4f89-41d3-9a0c-0305e82c3301";
const ENTRY = `/v1/entries/${UUID}`;

describe.each(["an application", "a daemon"])("on %s", (host) => {
  const open = async (stored: object = {}, options: object = {}) => {
    const schema = host === "a daemon" ? ({ rules: "domain" } as const) : { kinds };
    const { replica, send } = await openApi({
      ...schema,
      attributes: { note: { index: true } },
      strict: host === "a daemon",
      ...options,
    });
    if (host === "a daemon") await domainRules(replica).applyKinds(kinds, { isDryRun: false, check: () => undefined });
    await replica.create({ kind: "product", price: 480, ...stored }, { uuid: UUID as never, exported: true });
    const read = async (uuid = UUID, withOptions = false) => {
      const { kind: _, options, ...attributes } = (await replica.get(uuid as never))?.attributes ?? {};
      return withOptions ? { ...attributes, options } : attributes;
    };
    const operate = (operation: object) =>
      send("POST", "/v1/transactions", { operations: [{ uuid: UUID, ...operation }] });
    const patch = (attributes: object) => send("PATCH", ENTRY, { attributes });
    return { operate, patch, read, replica, send };
  };

  type Opened = Awaited<ReturnType<typeof open>>;
  const whole = (attributes: object) => ({ attributes: { kind: "product", ...attributes } });

  const WRITES: [string, (opened: Opened, attributes: object) => Promise<Response>][] = [
    ["PATCH", ({ patch }, attributes) => patch(attributes)],
    ["PUT", ({ send }, attributes) => send("PUT", ENTRY, whole(attributes))],
    ["POST modify", ({ send }, attributes) => send("POST", `${ENTRY}/modify`, { attributes })],
    ["the operation put", ({ operate }, attributes) => operate({ op: "put", ...whole(attributes) })],
    ["the operation patch", ({ operate }, attributes) => operate({ op: "patch", attributes })],
    ["the operation modify", ({ operate }, attributes) => operate({ op: "modify", attributes })],
  ];

  describe.each(WRITES)("%s", (_, write) => {
    test("stores a declared name under its stored name, and checks its type", async () => {
      const opened = await open();
      expect((await write(opened, { cents: 495 })).status).toBe(200);
      expect(await opened.read()).toEqual({ price: 495 });
      expect((await write(opened, { cents: "many" })).ok).toBe(false);
    });

    test("reads a name that is also a stored name as the stored name", async () => {
      const opened = await open();
      await write(opened, { price: 1, title: "Tea" });
      expect(await opened.read()).toEqual({ price: 1, title: "Tea" });
    });

    test.each([
      ["both names", {}, { price: 1, cents: 2 }],
      ["the name of a stray value", { cents: 7, price: 1 }, { cents: 2 }],
      ["an undeclared attribute", {}, { price: 1, colour: 2 }],
    ])("rejects %s", async (_, stored, attributes) => {
      const opened = await open(stored);
      const before = await opened.read();
      expect(await problemOf(await write(opened, attributes))).toMatchObject({ code: "invalid_change" });
      expect(await opened.read()).toEqual(before);
    });

    test("accepts the names that are never undeclared, and unchanged values", async () => {
      const old = { colour: "red", sizes: { small: [1] } };
      const opened = await open(old);
      const attributes = { ...old, area: "north", uuid: "7", exported: "x", note: "global" };
      expect((await write(opened, attributes)).status).toBe(200);
    });

    test("rejects 30 February", async () => {
      const response = await write(await open(), { added: "2021-02-30" });
      expect(await problemOf(response)).toMatchObject({ code: "entry_invalid" });
    });
  });

  test("a new entry takes declared names, but an export keeps its names", async () => {
    const { operate, read, replica, send } = await open();
    const { uuid } = (await (await send("POST", "/v1/entries", whole({ cents: 1 }))).json()) as { uuid: string };
    expect(await read(uuid)).toEqual({ price: 1 });
    expect((await send("POST", "/v1/entries", whole({ colour: "red" }))).ok).toBe(false);
    await operate({ op: "put", ...whole({ cents: 2, colour: "red" }), exported: true });
    expect(await read()).toEqual({ cents: 2, colour: "red" });
    expect(await replica.count()).toBe(2);
  });

  test("the names of an entry without a declared kind are stored as given", async () => {
    const { patch, read } = await open({ kind: "other" });
    await patch({ cents: 1 });
    expect(await read()).toEqual({ price: 480, cents: 1 });
    await patch({ kind: "product", cents: null, heading: "Tea" });
    expect(await read()).toEqual({ price: 480, title: "Tea" });
  });

  test("seen and ifValues accept either name", async () => {
    const { operate, read } = await open();
    const statusOf = async (operation: object) => (await operate(operation)).status;
    expect(await statusOf({ op: "modify", attributes: { cents: 1 }, seen: { price: 480 } })).toBe(200);
    expect(await statusOf({ op: "modify", attributes: { cents: 3 }, seen: { cents: 2 } })).toBe(412);
    expect(await statusOf({ op: "put", attributes: { cents: 2 }, seen: { cents: 1 } })).toBe(200);
    expect(await statusOf({ op: "delete", ifValues: { cents: null } })).toBe(412);
    expect(await statusOf({ op: "patch", attributes: { price: 3 }, ifValues: { cents: 2 } })).toBe(200);
    expect(await read()).toEqual({ price: 3 });
  });

  test("accepts removals, and a stray value is removed instead of the stored one", async () => {
    const { patch, read } = await open({ cents: 7, colour: "red", sizes: { a: 1, b: 2 } });
    expect((await patch({ cents: null, colour: null, sizes: { a: null }, unknown: null })).status).toBe(200);
    expect(await read()).toEqual({ price: 480, sizes: { b: 2 } });
    expect((await patch({ unknown: 1 })).status).toBe(422);
  });

  test("the configured area attribute is never undeclared", async () => {
    const { patch } = await open({}, { area: "shop" });
    expect([(await patch({ shop: "north" })).ok, (await patch({ area: "north" })).ok]).toEqual([true, false]);
  });

  test.each([{}, { seen: { kind: "product", price: 480 } }])(
    "a PUT with %j that omits the kind keeps the kind",
    async (more) => {
      const { send } = await open();
      const response = await send("PUT", ENTRY, { attributes: { cents: 1 }, ...more });
      expect(await response.json()).toHaveProperty("attributes", { kind: "product", price: 1 });
    },
  );

  test("PATCH starts from the default", async () => {
    const { patch, read } = await open();
    await patch({ settings: { size: 2 } });
    expect((await read(UUID, true)).options).toEqual({ theme: "dark", size: 2 });
    await patch({ options: null });
    await patch({ options: { theme: null } });
    expect((await read(UUID, true)).options).toEqual({ size: 1 });
  });

  test("rejects a blank key and a date bound that is no date", async () => {
    const { operate, send } = await open();
    const saved = await operate({ op: "save", uuid: undefined, kind: "product", attributes: { code: "" } });
    expect(await problemOf(saved)).toMatchObject({ code: "invalid_change" });
    for (const path of ["/v1/entries?", "/v1/entries?kind=product&", "/v1/totals?"]) {
      const response = await send("GET", `${path}filter=${encodeURIComponent('added gt "05/01/2020"')}`);
      expect(response.status, path).toBe(400);
    }
    const valid = encodeURIComponent('added ge "2020-01" and added lt "2020-02-01" and added sw "2"');
    expect((await send("GET", `/v1/entries?filter=${valid}`)).status).toBe(200);
  });

  test("the schema lists the declared name of a renamed attribute", async () => {
    const schema = await (await (await open()).send("GET", "/v1/schema")).json();
    expect(schema).toHaveProperty("kinds.product.price.name", "cents");
    expect(schema).not.toHaveProperty("kinds.product.code.name");
  });
});

test("a PUT may omit the kind that entries have by default", async () => {
  const { create, send } = await openApi({ kinds, unnamed: "product" });
  const { uuid } = await create({ kind: "product" });
  const response = await send("PUT", `/v1/entries/${uuid}`, { attributes: { cents: 1 } });
  expect(await response.json()).toHaveProperty("attributes", { price: 1 });
});
