// HTTP writes use the entry's kind: they accept declared names, start from defaults, and report probable mistakes.
import { domainRules, type Log, SILENT_LOG } from "@concordat/replica";
import * as v from "valibot";
import { describe, expect, test, vi } from "vitest";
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
    const warnings: unknown[] = [];
    const log: Log = { ...SILENT_LOG, warn: (_, __, fields) => void warnings.push(fields?.mistake) };
    const schema = host === "a daemon" ? ({ rules: "domain" } as const) : { kinds };
    const { replica, send } = await openApi({ ...schema, attributes: { note: { index: true } }, log, ...options });
    if (host === "a daemon") await domainRules(replica).applyKinds(kinds, { isDryRun: false, check: () => undefined });
    await replica.create({ kind: "product", price: 480, ...stored }, { uuid: UUID as never });
    const read = async (uuid = UUID) => {
      const { kind: _, ...attributes } = (await replica.get(uuid as never))?.attributes ?? {};
      return attributes;
    };
    const operate = (operation: object) =>
      send("POST", "/v1/transactions", { operations: [{ uuid: UUID, ...operation }] });
    const patch = (attributes: object) => send("PATCH", ENTRY, { attributes });
    return { operate, patch, read, replica, send, warnings };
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
      const opened = await open({}, { strict: true });
      expect((await write(opened, { cents: 495 })).status).toBe(200);
      expect(await opened.read()).toEqual({ price: 495 });
      expect((await write(opened, { cents: "many" })).ok).toBe(false);
    });

    test("reads a name that is also a stored name as the stored name", async () => {
      const opened = await open({}, { strict: true });
      await write(opened, { price: 1, title: "Tea" });
      expect(await opened.read()).toEqual({ price: 1, title: "Tea" });
    });

    test.each([
      ["both names", {}, { price: 1, cents: 2 }, "ambiguous_name"],
      ["the name of a stray value", { cents: 7, price: 1 }, { cents: 2 }, "ambiguous_name"],
      ["an undeclared attribute", {}, { price: 1, colour: 2 }, "undeclared_attribute"],
    ])("stores %s as given and warns once, unless strict rejects it", async (_, stored, attributes, mistake) => {
      const opened = await open(stored, { strict: true });
      const before = await opened.read();
      expect(await problemOf(await write(opened, attributes))).toMatchObject({ code: "invalid_change" });
      expect(await opened.read()).toEqual(before);
      opened.replica.adjust({ strict: false });
      await write(opened, attributes);
      await write(opened, attributes);
      expect(await opened.read()).toMatchObject(attributes);
      expect(opened.warnings).toEqual([mistake]);
    });

    test("accepts the names that are never undeclared, and unchanged values, with strict", async () => {
      const old = { colour: "red", sizes: { small: [1] } };
      const opened = await open(old, { strict: true });
      const attributes = { ...old, area: "north", uuid: "7", exported: "x", note: "global" };
      expect((await write(opened, attributes)).status).toBe(200);
      expect(opened.warnings).toEqual([]);
    });

    test("rejects 30 February with strict", async () => {
      const response = await write(await open({}, { strict: true }), { added: "2021-02-30" });
      expect(await problemOf(response)).toMatchObject({ code: "invalid_change" });
    });
  });

  test("a new entry takes declared names, but an export keeps its names", async () => {
    const { operate, read, replica, send, warnings } = await open({}, { strict: true });
    const { uuid } = (await (await send("POST", "/v1/entries", whole({ cents: 1 }))).json()) as { uuid: string };
    expect(await read(uuid)).toEqual({ price: 1 });
    expect((await send("POST", "/v1/entries", whole({ colour: "red" }))).ok).toBe(false);
    await operate({ op: "put", ...whole({ cents: 2, colour: "red" }), exported: true });
    expect([await read(), warnings]).toEqual([{ cents: 2, colour: "red" }, []]);
    expect(await replica.count()).toBe(2);
  });

  test("the names of an entry without a declared kind are stored as given", async () => {
    const { patch, read } = await open({ kind: "other" }, { strict: true });
    await patch({ cents: 1 });
    expect(await read()).toEqual({ price: 480, cents: 1 });
    await patch({ kind: "product", cents: null, heading: "Tea" });
    expect(await read()).toEqual({ price: 480, title: "Tea" });
  });

  test("seen and ifValues accept either name", async () => {
    const { operate, read } = await open({}, { strict: true });
    const statusOf = async (operation: object) => (await operate(operation)).status;
    expect(await statusOf({ op: "modify", attributes: { cents: 1 }, seen: { price: 480 } })).toBe(200);
    expect(await statusOf({ op: "modify", attributes: { cents: 3 }, seen: { cents: 2 } })).toBe(412);
    expect(await statusOf({ op: "put", attributes: { cents: 2 }, seen: { cents: 1 } })).toBe(200);
    expect(await statusOf({ op: "delete", ifValues: { cents: null } })).toBe(412);
    expect(await statusOf({ op: "patch", attributes: { price: 3 }, ifValues: { cents: 2 } })).toBe(200);
    expect(await read()).toEqual({ price: 3 });
  });

  test("strict accepts removals, and a stray value is removed instead of the stored one", async () => {
    const { patch, read, warnings } = await open({ cents: 7, colour: "red", sizes: { a: 1, b: 2 } }, { strict: true });
    expect((await patch({ cents: null, colour: null, sizes: { a: null }, unknown: null })).status).toBe(200);
    expect([await read(), warnings]).toEqual([{ price: 480, sizes: { b: 2 } }, ["ambiguous_name"]]);
  });

  test("the configured area attribute is never undeclared", async () => {
    const { patch } = await open({}, { strict: true, area: "shop" });
    expect([(await patch({ shop: "north" })).ok, (await patch({ area: "north" })).ok]).toEqual([true, false]);
  });

  test.each([{}, { seen: { kind: "product", price: 480 } }])(
    "a PUT with %j that omits the kind is reported",
    async (more) => {
      const { replica, send, warnings } = await open({}, { strict: true });
      const put = () => send("PUT", ENTRY, { attributes: { price: 1 }, ...more });
      expect(await problemOf(await put())).toMatchObject({ code: "invalid_change" });
      replica.adjust({ strict: false });
      expect(await (await put()).json()).toHaveProperty("attributes", { price: 1 });
      expect(warnings).toEqual(["dropped_kind"]);
    },
  );

  test("PATCH starts from the default", async () => {
    const { patch, read } = await open();
    await patch({ settings: { size: 2 } });
    expect((await read()).options).toEqual({ theme: "dark", size: 2 });
    await patch({ options: null });
    await patch({ options: { theme: null } });
    expect((await read()).options).toEqual({ size: 1 });
  });

  test("strict rejects a blank key and a date bound that is no date", async () => {
    const { operate, send } = await open({}, { strict: true });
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

test("PATCH does not transform the other members of a default again", async () => {
  const cents = v.pipe(
    v.number(),
    v.transform((euros) => euros * 100),
  );
  const fees = { type: v.object({ post: cents, box: cents }), default: { post: 1, box: 2 } };
  const warn = vi.fn();
  const { create, send } = await openApi({ kinds: { shop: { fees } }, log: { ...SILENT_LOG, warn } });
  const { uuid } = await create({ kind: "shop" });
  const response = await send("PATCH", `/v1/entries/${uuid}`, { attributes: { fees: { box: 3 } } });
  expect(await response.json()).toHaveProperty("attributes.fees", { post: 100, box: 300 });
  expect(warn.mock.calls.map(([event]) => event)).toEqual(["probable_mistake"]);
});

test("a PUT may omit the kind that entries have by default", async () => {
  const { create, send } = await openApi({ kinds, unnamed: "product", strict: true });
  const { uuid } = await create({ kind: "product" });
  const response = await send("PUT", `/v1/entries/${uuid}`, { attributes: { cents: 1 } });
  expect(await response.json()).toHaveProperty("attributes", { price: 1 });
});
