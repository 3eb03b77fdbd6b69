// What an import of a list does with differing cells and with rows that have no entry.
import { execFileSync } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { defineKinds, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { describe, expect, test } from "vitest";
import { listImports, undoImport } from "../write/import-runs.js";
import { openEditions } from "./editions.js";
import type { FileImportOptions } from "./import-file.js";
import { replicaTarget } from "./import-target.js";
import { type ImportPhase, runImport } from "./run-import.js";
import { openCluster } from "./testing/importing-cluster.js";
import { openImporting } from "./testing/importing-replica.js";

const kinds = defineKinds({
  product: {
    sku: { type: "string", unique: true },
    cents: { type: "integer", stored: "price" },
    stock: { merge: "counter" },
    secret: { type: "string", history: false },
  },
});
const PRODUCTS = { kind: "product" };
const JANUARY = "sku,name,cents\nT1,Tea,480\nC1,Coffee,650\n";
const FEBRUARY = "sku,name,cents\nT1,Tea,495\nC1,Coffee,650\nK1,Cocoa,520\n";

/** Opens a node that has imported `first`. */
const openShop = async (first = JANUARY, history = false) => {
  const node = await openImporting(kinds, memoryStorage(), { history });
  await node.load(first, PRODUCTS);
  const uuidOf = async (sku: string): Promise<Uuid> =>
    (await node.replica.list()).entries.find(({ attributes }) => attributes.sku === sku)?.uuid as Uuid;
  const load = (text: string, options: FileImportOptions = {}) => node.load(text, { ...PRODUCTS, ...options });
  return { ...node, load, uuidOf, prices: () => node.values("sku", "name", "price") };
};

describe("the next edition of a list", () => {
  const openEdited = async () => {
    const shop = await openShop();
    await shop.replica.modify(await shop.uuidOf("T1"), { name: "Green tea" });
    return shop;
  };

  test.for([{}, { keepChanges: true }, { applyEdits: true }, { create: false }])("stops with %j", async (options) => {
    const { load, prices } = await openEdited();
    await expect(load(FEBRUARY, options)).rejects.toMatchObject({
      code: "import_stopped",
      details: [expect.stringContaining('"Green tea"'), expect.stringContaining("495")],
      remedy: expect.stringMatching(/--previous FILE\n.*--update name --update cents\n.*--no-update/),
    });
    expect(await prices()).toEqual(["C1 Coffee 650", "T1 Green tea 480"]);
  });

  test.for<readonly [FileImportOptions, string[]]>([
    [{ previous: JANUARY }, ["K1 Cocoa 520", "T1 Green tea 495"]],
    [{ update: ["cents"] }, ["K1 Cocoa 520", "T1 Green tea 495"]],
    [{ update: ["NAME"], applyEdits: true }, ["K1 Cocoa 520", "T1 Tea 480"]],
    [{ update: false }, ["K1 Cocoa 520", "T1 Green tea 480"]],
    [{ update: ["cents"], create: false }, ["T1 Green tea 495"]],
    [{ replace: true }, ["K1 Cocoa 520", "T1 Tea 495"]],
  ])("is decided by %j", async ([options, expected]) => {
    const { edition, load, prices } = await openEdited();
    await load(FEBRUARY, { ...options, previous: options.previous && (await edition(options.previous)) });
    expect(await prices()).toEqual(["C1 Coffee 650", ...expected]);
  });

  test("stops at a cell that both sides have changed, until an option decides it", async () => {
    const { edition, load, prices, replica, uuidOf } = await openEdited();
    await replica.modify(await uuidOf("T1"), { price: 450 });
    const previous = await edition(JANUARY);
    await expect(load(FEBRUARY, { previous })).rejects.toMatchObject({ details: [expect.stringContaining("450")] });
    await load(FEBRUARY, { previous, applyEdits: true });
    expect(await prices()).toContain("T1 Green tea 495");
  });

  test("stops at a new row next to known rows, also if the rows have UUIDs", async () => {
    const { load } = await openShop();
    const line = (digit: number): string => `0000000${digit}-0000-4000-8000-000000000000,U${digit}\n`;
    await load(`uuid,sku\n${line(1)}`);
    for (const text of [`${JANUARY}K1,Cocoa,520\n`, `uuid,sku\n${line(1)}${line(2)}`]) {
      await expect(load(text)).rejects.toThrow("either new or was deleted");
      expect(await load(text, { create: false })).toMatchObject({ created: 0, skipped: { deleted: 1 } });
      expect(await load(text, { update: false })).toMatchObject({ created: 1 });
    }
  });

  test("updates a single member of an object, or all members", async () => {
    const { content, load } = await openShop("sku,size.width,size.height\nT1,1,1\n");
    const next = "sku,size.width,size.height\nT1,2,2\n";
    await expect(load(next)).rejects.toMatchObject({ remedy: expect.stringContaining("--update size.width --update") });
    await load(next, { update: ["size.height"] });
    expect(await content()).toMatchObject([{ size: { width: 1, height: 2 } }]);
    await load(next, { update: ["size"] });
    expect(await content()).toMatchObject([{ size: { width: 2, height: 2 } }]);
  });

  test("finds a key in another Unicode form", async () => {
    const { load } = await openShop("sku,name\nCaf\u00e9,Cr\u00e8me\n");
    expect(await load("sku,name\nCafe\u0301,Cre\u0300me\n")).toMatchObject({ created: 0, unchanged: 1 });
  });

  test("rejects options that would silently skip its changes", async () => {
    const { directory, edition, load } = await openShop();
    await expect(load(FEBRUARY, { update: ["cent"] })).rejects.toThrow('"cent" given in --update');
    await expect(load('{"sku":"T1"}', { bare: true, update: ["cent"] })).rejects.toThrow('no row has "cent"');
    await expect(load(FEBRUARY, { previous: join(directory, "product.csv") })).rejects.toThrow("being imported");
    await expect(load(FEBRUARY, { previous: await edition("name,cents\nTea,480\n") })).rejects.toThrow("same key");
    await expect(load(FEBRUARY, { previous: await edition(`${JANUARY}K1,a,1,2\n`) })).rejects.toThrow("previous");
  });

  test.for<FileImportOptions>([{ previous: JANUARY }, { update: ["cents"] }, { update: false }, { keepChanges: true }])(
    "rejects --replace with %j, which promises to keep values",
    async (options) => {
      const { edition, load, prices } = await openEdited();
      const previous = options.previous && (await edition(options.previous));
      await expect(load(FEBRUARY, { ...options, previous, replace: true })).rejects.toThrow("cannot be combined");
      expect(await prices()).toEqual(["C1 Coffee 650", "T1 Green tea 480"]);
    },
  );

  test("rejects --update for a property of a JSON object, because the object is compared as a whole", async () => {
    const { load } = await openShop("sku,size.width\nT1,1\n");
    const next = '{"sku":"T1","size":{"width":2}}';
    await expect(load(next, { bare: true, update: ["size.width"] })).rejects.toMatchObject({
      remedy: expect.stringContaining("whole attribute"),
    });
    expect(await load(next, { bare: true, update: ["size"] })).toMatchObject({ updated: 1 });
  });

  test("may have new columns that need an option", async () => {
    const { edition, load, uuidOf, values } = await openEdited();
    const next = "sku,name,cents,code,since,with\nT1,Tea,480,1.10,03/04/2026,C1\n";
    const options = { text: ["code"], date: ["since=DD/MM/YYYY"], reference: ["with=product.sku"] };
    const previous = await edition(JANUARY);
    await expect(load(next, { ...options, previous, text: ["cod"] })).rejects.toThrow('"cod" given in --text');
    await load(next, { ...options, previous });
    expect(await values("code", "since", "with", "name")).toEqual([`1.10 2026-04-03 ${await uuidOf("C1")} Green tea`]);
  });

  test("advises an option that decides the rows without a UUID, if other rows have one", async () => {
    const { load, prices, uuidOf } = await openShop();
    const next = `uuid,sku,cents\n${await uuidOf("C1")},C1,650\n,T1,495\n`;
    await expect(load(next, { applyEdits: true })).rejects.toMatchObject({
      remedy: expect.stringMatching(/--update cents\n.*--no-update$/),
    });
    await load(next, { applyEdits: true, update: ["cents"] });
    expect(await prices()).toContain("T1 Tea 495");
  });

  test.runIf(process.platform !== "win32")("advises options that a shell passes on unchanged", async () => {
    const name = "Net $(echo x) `y` it's";
    const { load } = await openShop(`sku,${name}\nT1,1\n`);
    const { remedy } = await load(`sku,${name}\nT1,2\n`).catch((error) => error);
    const [advice] = /--update .*/.exec(remedy) ?? [];
    expect(execFileSync("sh", ["-c", `printf '%s\\n' ${advice}`], { encoding: "utf8" })).toBe(`--update\n${name}\n`);
  });
});

describe("a counter in a list", () => {
  const counted = (stock: number): string => `sku,stock\nT1,${stock}\n`;

  test("is set only on request, even with the previous edition", async () => {
    const { edition, load, values } = await openShop(counted(40));
    const previous = await edition(counted(40));
    for (const options of [{}, { previous }]) await expect(load(counted(50), options)).rejects.toThrow("stock (1)");
    for (const [stock, options] of [
      [50, { update: ["stock"] }],
      [0, { update: ["stock"] }],
      [7, { replace: true }],
      [0, { replace: true }],
    ] as const) {
      await load(counted(stock), options);
      expect(await values("sku", "stock")).toEqual([`T1 ${stock}`]);
    }
  });

  test.for([{ update: ["stock"] }, { replace: true }])(
    "is a count with %j, even if it confirms the stock",
    async (options) => {
      const { hub, meet, other } = await openCluster(kinds, false);
      const uuid = await hub.replica.create({ kind: "product", sku: "T1", stock: 40 });
      await meet();
      await hub.replica.modify(uuid, { stock: { increment: 10 } });
      for (const { load } of [hub, other]) await load(counted(50), { ...PRODUCTS, ...options });
      expect(await hub.load(counted(50), { ...PRODUCTS, ...options })).toMatchObject({ updated: 0, id: undefined });
      await meet();
      expect((await hub.replica.conflicts()).conflicts).toMatchObject([{ attribute: "stock" }]);
    },
  );
});

describe("the plan", () => {
  test("says which values an undo will not cover", async () => {
    const { load, replica, values } = await openShop("sku,name,secret\nT1,Tea,old\n", true);
    const next = ["sku,name,secret\nT1,Mate,new\n", { replace: true }] as const;
    expect((await load(next[0], { ...next[1], dryRun: true })).warnings).toEqual([expect.stringContaining('"secret"')]);
    expect(await undoImport(replica, (await load(...next)).id as Uuid)).toMatchObject({ restored: 1, left: 1 });
    expect(await values("name", "secret")).toEqual(["Tea new"]);

    await replica.setHistory({ enabled: false, excludedKinds: ["product"] });
    const { id, warnings } = await load(...next);
    expect(warnings).toEqual([expect.stringContaining('kind "product"')]);
    await expect(undoImport(replica, id as Uuid)).rejects.toThrow("no record");
  });

  test("counts the missing entries of a kind that does not declare the area", async () => {
    const { load } = await openShop();
    expect(await load("sku,area\nN1,north\n", { area: "north" })).toMatchObject({ created: 1, missing: 0 });
  });
});

describe("a cancelled import", () => {
  const rows = (count: number): string => `sku\n${Array.from({ length: count }, (_, at) => `P${at}\n`).join("")}`;

  const cancelIn = async (cancelled: ImportPhase) => {
    const shop = await openShop();
    const [file, target, stop] = [
      join(shop.directory, "product.csv"),
      replicaTarget(shop.replica),
      new AbortController(),
    ];
    await writeFile(file, rows(1_100));
    const editions = await openEditions(target, { current: { name: file } }, PRODUCTS);
    const onProgress = (phase: ImportPhase): void => void (phase === cancelled && stop.abort());
    const running = runImport(target, editions, { ...PRODUCTS, name: file, file }, { onProgress, signal: stop.signal });
    await expect(running).rejects.toMatchObject({ code: "cancelled" });
    return shop;
  };

  test.for(["compare", "check"] as const)("writes nothing if it is cancelled during the phase %s", async (phase) => {
    expect(await (await cancelIn(phase)).prices()).toHaveLength(2);
  });

  test("is finished by the same file, and one undo removes both runs", async () => {
    const { load, prices, replica } = await cancelIn("write");
    expect(await listImports(replica)).toMatchObject([{ isComplete: false }, { isComplete: true }]);
    await expect(load(rows(1_101))).rejects.toThrow("either new or was deleted");
    const { created, id } = await load(rows(1_100));
    expect([created, (await undoImport(replica, id as Uuid)).removed, (await prices()).length]).toEqual([
      600, 1_100, 2,
    ]);
  });
});

test("an import is undone on another node without history, and is forgotten with its records", async () => {
  const { hub, meet, other, purgeAll } = await openCluster(kinds, false);
  await hub.load(JANUARY, PRODUCTS);
  const { id } = await hub.load(FEBRUARY, { ...PRODUCTS, replace: true });
  await meet();
  expect(await undoImport(other.replica, id as Uuid)).toEqual({ removed: 1, restored: 1, left: 0, examples: [] });
  await purgeAll();
  expect([await hub.values("sku", "price"), await listImports(hub.replica)]).toEqual([["C1 650", "T1 480"], []]);
});

test("a site undoes its own import without history", async () => {
  const { hub, meet, nodes } = await openCluster({ product: { area: { type: "string" } } }, false, "north");
  const site = nodes[2] as typeof hub;
  await hub.load(JANUARY, { ...PRODUCTS, key: "sku", area: "north" });
  await meet();
  const { id } = await site.load(FEBRUARY, { ...PRODUCTS, key: "sku", update: ["cents"] });
  await meet();
  expect(await hub.values("sku", "cents")).toEqual(["C1 650", "K1 520", "T1 495"]);
  await undoImport(site.replica, id as Uuid);
  await meet();
  expect(await hub.values("sku", "cents")).toEqual(["C1 650", "T1 480"]);
});
