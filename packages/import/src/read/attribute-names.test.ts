import { type Kinds, REMOVE, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { describe, expect, it } from "vitest";
import { undoImport } from "../write/import-runs.js";
import { openImporting } from "./testing/importing-replica.js";

const KINDS: Kinds = {
  product: {
    code: { type: "string", unique: true, stored: "sku" },
    name: { type: "string" },
    cents: { type: "integer", stored: "price" },
    listed: { type: "date" },
  },
};
const BY_CODE = { kind: "product", key: "code" };

const openShop = async (stray = {}) => {
  const shop = await openImporting(KINDS, memoryStorage(), { strict: true });
  const tea = await shop.replica.create(
    { kind: "product", sku: "T1", name: "Tea", price: 280, ...stray },
    { exported: true },
  );
  return { ...shop, tea, before: await shop.content() };
};

describe("a declared name", () => {
  it.for([
    ["CSV", "code,cents\nT1,$290\n007,450\n", BY_CODE],
    ["CSV without --key", "code,cents\nT1,290\n007,450\n", { kind: "product" }],
    ["JSON", '[{"code":"T1","cents":290},{"code":"007","cents":450}]', { ...BY_CODE, bare: true }],
  ] as const)("stands for its stored name in %s", async ([, file, options]) => {
    const { before, content, load, replica } = await openShop();
    const { id, warnings = [] } = await load(file, { ...options, update: ["cents"] });
    expect(await content()).toEqual([
      { kind: "product", sku: "T1", name: "Tea", price: 290 },
      { kind: "product", sku: "007", price: 450 },
    ]);
    expect(warnings.filter((warning) => !warning.includes("currency"))).toEqual([]);
    expect(await load(file, options)).toMatchObject({ unchanged: 2 });
    await undoImport(replica, id as Uuid);
    expect(await content()).toEqual(before);
  });

  it("is resolved by the kind of the matched entry if the row has no kind", async () => {
    const { load, values } = await openShop();
    await load("code,cents\nT1,290\n", { key: "code", update: ["cents"] });
    expect(await values("sku", "price", "cents")).toEqual(["T1 290 "]);
  });

  it("follows a list whose rows are emptied, deleted and removed", async () => {
    const { load, replica, values } = await openShop();
    await load("code,name,cents\nA,Assam,1\nB,Bun,2\nC,Cake,3\n", BY_CODE);
    const bun = (await replica.list()).entries.find(({ attributes }) => attributes.sku === "B");
    await replica.delete(bun?.uuid as Uuid);
    const result = await load("code,name,cents\nA,Assam,\nB,Bun,2\n", { ...BY_CODE, update: ["cents"] });
    expect(result).toMatchObject({ updated: 1, skipped: { deleted: 1 }, missing: 2 });
    expect(await values("sku", "price")).toEqual(["A ", "C 3", "T1 280"]);
  });

  it("matches an identical entry if there is no key", async () => {
    const { load } = await openShop();
    expect(await load("name,cents\nTea,280\n", { kind: "product", key: false })).toMatchObject({ unchanged: 1 });
  });

  it.for([
    ["the entry has a stray value", { cents: 1 }, "sku,cents\nT1,290\n"],
    ["the file has both names", {}, "sku,price,cents\nT1,280,290\n"],
  ] as const)("stops the import if %s", async ([, stray, file]) => {
    const shop = await openShop(stray);
    const options = { kind: "product", key: "sku" };
    await expect(shop.load(file, options)).rejects.toMatchObject({ code: "import_stopped" });
    expect(await shop.content()).toEqual(shop.before);
  });

  it("finds an entry that has its key only as a stray value", async () => {
    const { load, replica, values } = await openShop();
    await replica.create({ kind: "product", code: "C1", name: "Cake" }, { exported: true });
    await load("code,name\nC1,Cheesecake\n", { ...BY_CODE, update: ["name"] });
    expect(await values("name", "code")).toEqual(["Cheesecake C1", "Tea "]);
  });

  it("is a separate attribute if it is also a stored name", async () => {
    const { content, load } = await openImporting({
      product: { net: { stored: "price" }, price: { stored: "gross" } },
    });
    await load("price,gross\n1,2\n", { kind: "product" });
    expect(await content()).toEqual([{ kind: "product", price: 1, gross: 2 }]);
  });

  it("selects the area of a row", async () => {
    const { load, values } = await openImporting({ stock: { sku: {}, shop: { stored: "area" }, count: {} } });
    for (const area of ["north", "south", "north"])
      await load(`sku,shop,count\nT1,${area},1\n`, { kind: "stock", key: "sku", area });
    expect(await values("sku", "area", "shop")).toEqual(["T1 north ", "T1 south "]);
  });
});

describe("an undeclared column", () => {
  const FILE = "sku,nmae,weight,note,listed\nT1,Tea,290,,\nC1,Cake,450,,\n";

  it.for([true, false])("is named with the closest declared name (dry run: %s)", async (dryRun) => {
    const { load } = await openShop();
    await expect(load(FILE, { kind: "product", dryRun })).rejects.toThrow(
      /"nmae" \(did you mean "name"\?\), "weight" \(its attributes are code, name, cents, listed\)/,
    );
  });

  it("is probably meant for the only attribute without a column", async () => {
    const { load } = await openShop();
    const imported = load("sku,name,listed,amount\nT1,Tea,,290\n", { key: "sku" });
    await expect(imported).rejects.toThrow('"amount" (did you mean "cents"?)');
  });

  it.for(["keys", "UUIDs"])("stops the import before it writes any of 1,200 rows with %s", async (rows) => {
    const { before, content, load } = await openShop();
    const lines = Array.from({ length: 1_200 }, (_, at) => {
      const uuid = rows === "UUIDs" ? `00000000-0000-4000-8000-${String(at).padStart(12, "0")}` : undefined;
      const more = { ...(at === 700 && { colour: "red" }), ...(at === 1_100 && { size: 1 }) };
      return JSON.stringify({ uuid, attributes: { kind: "product", sku: `S${at}`, ...more } });
    });
    await expect(load(lines.join("\n"), {})).rejects.toMatchObject({
      message: expect.stringMatching(/"colour".*"size".*Nothing was imported/),
    });
    expect(await content()).toEqual(before);
  });

  it("is accepted if its value is unchanged or removed", async () => {
    const { content, load, tea } = await openShop({ note: "old", colour: "red" });
    await load(`uuid,name,note,colour,area\n${tea},Chai,old,,north\n`, { applyEdits: true });
    expect(await content()).toEqual([
      { kind: "product", sku: "T1", name: "Chai", price: 280, note: "old", area: "north" },
    ]);
  });

  describe.for(["CSV", "NDJSON"] as const)("in an export as %s", (format) => {
    const STRAY = { note: "old", cents: 1 };

    it("is imported as long as it is unedited", async () => {
      const [shop, empty] = [await openShop(STRAY), await openImporting(KINDS, memoryStorage(), { strict: true })];
      const file = await shop.exported(format);
      await shop.replica.modify(shop.tea, { note: REMOVE, cents: REMOVE });
      for (const { content, load } of [shop, empty]) {
        expect(await load(file, { replace: true })).not.toHaveProperty("warnings");
        expect(await content()).toEqual(shop.before);
      }
    });

    it("can be edited in an entry that has the attribute", async () => {
      const { exported, load, values } = await openShop(STRAY);
      const file = (await exported(format)).replace(/(?<=[,"])old\b/, "new");
      await load(file, {});
      expect(await values("note")).toEqual(["new"]);
    });
  });
});

it("rejects 30 February in an edited line of an export", async () => {
  const { before, content, exported, load } = await openShop({ listed: "2021-02-20" });
  await expect(load((await exported("NDJSON")).replace("2021-02-20", "2021-02-30"), {})).rejects.toThrow("2021-02-30");
  expect(await content()).toEqual(before);
});
