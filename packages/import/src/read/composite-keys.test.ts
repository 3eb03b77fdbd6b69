import { connect, type Kinds, type Uuid } from "@concordat/replica";
import { memoryStorage, type Snapshot } from "@concordat/storage";
import { describe, expect, it } from "vitest";
import { undoImport } from "../write/import-runs.js";
import { openImporting } from "./testing/importing-replica.js";

const KINDS: Kinds = {
  shop: { id: { type: "integer", unique: true } },
  stock: { shop: { reference: "shop" }, sku: { type: "string", uniqueWith: ["shop"] }, units: {} },
  folder: { to: { reference: "folder" }, name: { type: "string", uniqueWith: ["to"] } },
};

const UNKEYED = { kind: "stock", reference: ["shop=shop.id"] };
const STOCK = { ...UNKEYED, key: ["shop", "sku"], update: ["units"] };
const HEADER = "shop,sku,units\n";

const withShops = async (...parameters: Parameters<typeof openImporting>) => {
  const importing = await openImporting(...parameters);
  await importing.load("id,town\n0,Bern\n1,Chur\n", { kind: "shop", key: "id" });
  return importing;
};

const stockFile = (length: number, units: number): string =>
  HEADER + Array.from({ length }, (_, at) => `${at % 2},T${at >> 1},${units}\n`).join("");

/** Returns a storage, and the number of rows that have been read from its snapshots. */
const countReads = () => {
  const counted = { storage: memoryStorage(), rows: 0 };
  const counting = (snapshot: Snapshot): Snapshot => ({
    getMany: (keys) => {
      counted.rows += keys.length;
      return snapshot.getMany(keys);
    },
    scan: async (range, limits) => {
      const page = await snapshot.scan(range, limits);
      counted.rows += page.rows.length;
      return page;
    },
    close: () => snapshot.close(),
  });
  const openStore = counted.storage.openStore.bind(counted.storage);
  counted.storage.openStore = async (name) => {
    const store = await openStore(name);
    const snapshot = store.snapshot.bind(store);
    return Object.assign(store, { snapshot: async () => counting(await snapshot()) });
  };
  return counted;
};

describe.each([
  ["declared", KINDS],
  ["undeclared", undefined],
])("a composite key that is %s", (_, kinds) => {
  it("is matched in any order, and undone", async () => {
    const { replica, load, values } = await withShops(kinds);
    await load(`${HEADER}0,T1,5\n0,C1,7\n`, STOCK);
    expect(await load(`${HEADER}1,T1,50\n,T1,1\n`, STOCK)).toMatchObject({ created: 2 });
    const before = await values("sku", "units");
    const file = `${HEADER}0,T1,6\n1,T1,50\n,T1,2\n1,C1,70\n`;
    const { id, ...counts } = await load(file, STOCK);
    expect(counts).toMatchObject({ created: 1, updated: 2, unchanged: 1, missing: 1 });
    expect(await load(file, { ...STOCK, key: ["sku", "shop"] })).toMatchObject({ unchanged: 4 });
    await undoImport(replica, id as Uuid);
    expect(await values("sku", "units")).toEqual(before);
  });

  it("finds an entry that no import created, and skips the row of the last edition once the entry is deleted", async () => {
    const { edition, replica, load } = await withShops(kinds);
    await load(stockFile(100, 1), STOCK);
    const shop = await replica.create({ kind: "shop", id: 2 });
    const stock = await replica.create({ kind: "stock", shop, sku: "T1", units: 1 });
    expect(await load(`${HEADER}2,T1,9\n`, STOCK)).toMatchObject({ updated: 1 });
    await replica.delete(stock);
    const again = await load(`${HEADER}2,T1,9\n`, {
      ...STOCK,
      key: ["sku", "shop"],
      previous: await edition(`${HEADER}2,T1,8\n`),
    });
    expect(again).toMatchObject({ skipped: { deleted: 1 } });
  });

  it("ignores the Unicode normalization form", async () => {
    const { load } = await withShops(kinds);
    await load(`${stockFile(100, 1)}0,Caf\u00e9,1\n`, STOCK);
    expect(await load(`${HEADER}0,Cafe\u0301,2\n`, STOCK)).toMatchObject({ created: 0, updated: 1 });
  });

  it("may include a reference to another row of the file, across batches", async () => {
    const { load, links } = await openImporting(kinds);
    const pairs = Array.from({ length: 600 }, (_, at) => [601 - at, (601 - at) >> 1] as const);
    const file = `id,to,name\n${pairs.map(([id, to]) => `${id},${to},n${id % 2}\n`).join("")}1,,root\n`;
    const options = { kind: "folder", key: ["to", "name"], reference: ["to=folder.id"] };
    expect(await load(file, { ...options, dryRun: true })).toMatchObject({ created: 601 });
    await load(file, options);
    expect(await links()).toEqual(Object.fromEntries(pairs));
    expect(await load(file, options)).toMatchObject({ unchanged: 601 });
  });

  it("needs about ten times the reads for ten times the rows", async () => {
    const readsFor = async (length: number): Promise<number> => {
      const counted = countReads();
      const { load } = await withShops(kinds, counted.storage);
      await load(stockFile(length, 1), STOCK);
      expect(await load(stockFile(length, 2), STOCK)).toMatchObject({ updated: length });
      return counted.rows;
    };
    expect((await readsFor(5_000)) / (await readsFor(500))).toBeLessThan(12);
  });
});

it("keeps the parts of a key apart, and rejects a repeated key or a misspelled part", async () => {
  const { load } = await openImporting();
  const options = { kind: "pair", key: ["a", "b"] };
  expect(await load('a;b\nx;y\ny;x\n"x,y";z\nx;"y,z"\n', options)).toMatchObject({ created: 4 });
  await expect(load("a,b,c\nx,y,1\nx,y,2\n", options)).rejects.toThrow(/line 3 has the same a, b/);
  await expect(load('{"a": "x", "c": "y"}\n', { ...options, bare: true })).rejects.toThrow(/no row has "b"/);
});

it("suggests the declared key", async () => {
  const { load } = await withShops(KINDS);
  const suggestion = expect.stringContaining("--key shop --key sku");
  expect((await load(`${HEADER}0,T1,5\n0,C1,7\n`, UNKEYED)).warnings).toEqual([suggestion]);
  await expect(load(`${HEADER}0,T1,6\n0,C1,7\n`, UNKEYED)).rejects.toMatchObject({ remedy: suggestion });
  await expect(load(`${HEADER}0,T1,6\n0,C1,6\n1,T1,6\n`, UNKEYED)).rejects.toMatchObject({ remedy: suggestion });
  expect((await load(`${HEADER}0,T1,5\n`, { ...UNKEYED, key: "sku" })).warnings).toBeUndefined();
});

describe("at a site with two areas", () => {
  const area = { type: "string" } as const;
  const kinds: Kinds = {
    shop: { area, id: { type: "integer" } },
    stock: { area, shop: { reference: "shop", belongs: true } },
    spare: { area: { ...area, initial: "south" }, bin: { type: "string", initial: "main" } },
  };
  const openSite = async () => {
    const [hub, site] = [await openImporting(kinds), await openImporting(kinds)];
    await hub.load("id,area\n0,north\n1,south\n", { kind: "shop", key: "id" });
    const areas = ["north", "south"];
    const addPartner = hub.replica.addPartner;
    hub.replica.addPartner = (partner) => addPartner({ ...partner, site: { reads: areas, writes: areas } });
    connect(hub.replica, site.replica);
    await expect.poll(() => site.values("id"), { timeout: 10_000 }).toHaveLength(2);
    return site;
  };

  it.each([
    ["its parent's area, by a composite key", STOCK],
    ["its parent's area, by a single key", { ...STOCK, key: "sku" }],
    ["its kind's initial area", { ...STOCK, kind: "spare" }],
  ])("updates an entry in %s", async (_, options) => {
    const { load, values } = await openSite();
    for (const units of [1, 2]) await load(`${HEADER}1,T1,${units}\n`, options);
    expect(await values("sku", "area", "units")).toEqual(["T1 south 2"]);
  });

  it.each([
    ["stock", "area"],
    ["spare", "bin"],
  ])("rejects an empty key cell that would be filled in, as in %s.%s", async (kind, part) => {
    const { load } = await openSite();
    const loading = load(`sku,${part}\nT1,north\nT2,\n`, { kind, key: ["sku", part] });
    await expect(loading).rejects.toThrow(new RegExp(`line 3 .*"${part}" is empty`));
  });
});
