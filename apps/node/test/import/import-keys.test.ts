import { describe, expect, it } from "vitest";
import { eventually } from "../testing/eventually.js";
import { ImportingNode } from "../testing/importing-node.js";
import { createNode, createSyncedPair } from "../testing/nodes.js";
import { shopToken, startShop } from "../testing/sites.js";

const JANUARY = "number,name,town,phone\n1,Ann,Bern,a\n2,Bob,Chur,b\n3,Cy,Zug,c\n";
const FEBRUARY = JANUARY.replace("Chur", "Davos");
const BY_NUMBER = ["--key", "number"];

const namesIn = async (desk: ImportingNode) => (await desk.content()).map(({ name }) => name);

describe("matching rows to entries by key", () => {
  it.each([
    ["with different capitalisation", "number", "Number"],
    ["that is a nested value", "id.no", "id.no"],
  ])("matches rows by a key column %s", async (_, column, key) => {
    const desk = await ImportingNode.start();
    await desk.import(JANUARY.replace("number", column));
    expect(await desk.import(FEBRUARY.replace("number", column), "--key", key, "--update", "town")).toContain(
      "0 created, 1 updated, 2 unchanged",
    );
  });

  it.each([[[]], [["number index"]]])(
    "matches a key whether it is stored as a number or a string, with the schema %j",
    async (rules) => {
      const desk = await ImportingNode.start(...rules);
      for (const [number, name] of [
        ["A7", "Zed"],
        ["B8", "Yan"],
        ["2", "Bob"],
        [1, "Ann"],
      ])
        await desk.node.put({ number, name });
      await desk.import("number,name,town\n1,Ann,Zug\n2,Bob,Chur\n", ...BY_NUMBER, "--update", "town");
      expect((await desk.content()).slice(0, 3)).toEqual([
        { number: 1, name: "Ann", town: "Zug" },
        { number: "2", name: "Bob", town: "Chur" },
        { number: "B8", name: "Yan" },
      ]);
    },
  );

  it.each([0, 5])(
    "matches by the unique attribute of the row's own kind, with %i unrelated entries",
    async (others) => {
      const desk = await ImportingNode.start("product.number unique", "customer.number unique");
      for (let count = 0; count < others; count += 1) await desk.node.put({ name: "z" });
      await desk.import("kind,number,name,price\nproduct,1,chair,5\n");
      await desk.import("kind,number,name,town\ncustomer,1,Ann,Bern\n", ...BY_NUMBER);
      await desk.import("kind,number,name,price\nproduct,1,chair,7\n", "--update", "price");
      expect((await desk.content()).slice(0, 2)).toEqual([
        { kind: "customer", number: 1, name: "Ann", town: "Bern" },
        { kind: "product", number: 1, name: "chair", price: 7 },
      ]);
    },
  );

  it("does not remember the key of an earlier import", async () => {
    const desk = await ImportingNode.start();
    await desk.import(JANUARY, ...BY_NUMBER);
    expect(await desk.refusal(FEBRUARY)).toMatch(/import file --key COLUMN\n.*import file --no-key/s);
  });

  it("after an entry's key changes, its row is skipped with --previous, and is a new entry otherwise", async () => {
    const desk = await ImportingNode.start("number unique");
    await desk.import(JANUARY);
    await desk.node.patch(await desk.uuidOf("Bob"), { number: 20 });
    expect(await desk.importEdition(JANUARY)).toContain("0 created, 0 updated, 2 unchanged, 1 skipped");
    await desk.import(JANUARY.replace("Bob", "Zoe"), "--no-update");
    expect(await namesIn(desk)).toEqual(["Ann", "Bob", "Cy", "Zoe"]);
  });

  it.each([
    ["all numbers and dates are new", "price,stock,day\n1,10,5,2026-01-01", "price,stock,day\n1,11,4,2026-01-02"],
    ["a string has changed and a column is new", "status\n1,open", "status,tracking\n1,shipped,X1"],
  ])("matches the rows of an updated file even if %s", async (_, first, next) => {
    const desk = await ImportingNode.start("number unique");
    await desk.import(`number,${first}\n`);
    expect(await desk.importEdition(`number,${next}\n`)).toContain("0 created, 1 updated");
  });

  it("needs --key if several columns are unique", async () => {
    const desk = await ImportingNode.start("email unique", "number unique");
    const list = "email,name,number\na@x,Ann,1\n";
    expect(await desk.refusal(list)).toMatch(/email and number are unique.*--key/s);
    await desk.import(list, ...BY_NUMBER);
  });
});

describe("rejected imports", () => {
  it("rejects two rows with the same key, even in an empty database", async () => {
    const desk = await ImportingNode.start();
    expect(await desk.refusal(`${JANUARY}1,Dora,Sion,d\n`, ...BY_NUMBER)).toContain(
      "line 5 has the same number as an earlier",
    );
  });

  it("rejects --update together with --no-update", async () => {
    const desk = await ImportingNode.start();
    expect(await desk.refusal(JANUARY, "--update", "town", "--no-update")).toContain("cannot be combined");
  });

  it("rejects a key that is not in the file", async () => {
    const desk = await ImportingNode.start();
    expect(await desk.refusal(JANUARY, "--key", "id")).toContain("The columns are number, name");
    expect(await desk.refusal('{"name":"Ann"}\n', "--bare", "--key", "id")).toContain('no row has "id"');
  });

  it("rejects an unrelated file whose keys collide with existing entries, and accepts it with --replace", async () => {
    const desk = await ImportingNode.start("number unique");
    await desk.import(JANUARY);
    const things = "number,name,price\n1,chair,5\n2,table,7\n";
    expect(await desk.refusal(things)).toContain("name (2), price (2)");
    await desk.import(things.replace("number", "article"), "--no-key");
    expect(await namesIn(desk)).toEqual(["Ann", "Bob", "Cy", "chair", "table"]);
    expect(await desk.import(things, "--replace")).toContain("0 created, 2 updated");
  });

  const many = Array.from({ length: 1_100 }, (_, at) => `${100 + at},N${at},Sion,p${at}\n`).join("");
  it.each([
    ["next to rows without a number", `${FEBRUARY},Dora,Genf,\n,Dora,Sion,\n`],
    ["after many new rows", `number,name,town,phone\n${many}2,Bob,Davos,b\n`],
    ["with more columns", "number,name,born,mail,since\n1,Ann,1970,a@x,2001\n"],
  ])("asks for a key if a row may be an update of an existing entry (%s), even in a dry run", async (_, list) => {
    const desk = await ImportingNode.start();
    await desk.import(JANUARY);
    const advice = /has no key.*--key COLUMN/s;
    expect(await desk.refusal(list, "--dry-run")).toMatch(advice);
    expect(await desk.refusal(list)).toMatch(advice);
  });
});

describe("importing without a key", () => {
  const many = `name,town,phone\n${Array.from({ length: 600 }, (_, at) => `P${at},T${at % 7},p${at}\n`).join("")}`;
  it.each([
    [
      "in a column that has repeated values",
      "name,team,land\nAnn,a,CH\nBob,b,CH\nCy,b,CH\n",
      "name,team,land\nDora,a,CH\n",
    ],
    [
      "with an entry that has a different date",
      "day,to,for,sum\n2026-01-01,Ann,rent,9\n",
      "day,to,for,sum\n2026-02-01,Ann,rent,9\n",
    ],
    ["with an entry that matches another row", many, `${many}P3,Sion,none\n`],
  ])("inserts a new row that shares a value %s", async (_, first, next) => {
    const desk = await ImportingNode.start();
    await desk.import(first);
    await desk.import(next, "--no-key");
    expect(await desk.undo()).toContain("removed 1 entry");
  });

  it.each([
    ["--no-key", "february", "Ann,Bob,Bob,Cy"],
    ["--restart", "february", "Ann,Ann,Bob,Bob,Cy,Cy"],
  ])('%s inserts a changed row only once when "%s" is imported twice, leaving %s', async (option, name, names) => {
    const desk = await ImportingNode.start();
    await desk.import(JANUARY);
    for (const _ of ["first", "again"]) await desk.importAs(name, FEBRUARY, option);
    expect((await namesIn(desk)).join()).toBe(names);
  });

  it("matches a row to an identical entry from any source", async () => {
    const desk = await ImportingNode.start();
    await desk.import("name,town\nAnn,Bern\nAnn,Zug\nBob,Zug\n");
    const bob = await desk.node.put({ name: "Bob", town: "Zug", note: "by hand" });
    const list = "town,name\nBern,Ann\nZug,Ann\nZug,Bob\nZug,Bob\nZug,Bob\n";
    expect(await desk.import(list, "--no-key")).toContain("1 created, 0 updated, 4 unchanged");
    await desk.node.patch(bob, { town: "Sion" });
    expect(await desk.refusal(list)).toContain("has no key");
    expect(await namesIn(desk)).toEqual(["Ann", "Ann", "Bob", "Bob", "Bob"]);
  });

  it("--restart does not modify existing entries", async () => {
    const desk = await ImportingNode.start();
    await desk.import(JANUARY);
    await desk.importEdition(FEBRUARY, ...BY_NUMBER);
    await desk.import(JANUARY, "--restart");
    expect(await desk.content()).toContainEqual(expect.objectContaining({ name: "Bob", town: "Davos" }));
  });
});

describe("entries that were deleted after an import", () => {
  it.each<[string, (desk: ImportingNode) => Promise<unknown>]>([
    ["it was imported without a key", (desk) => desk.import(JANUARY)],
    [
      "it was created manually",
      async (desk) => {
        await desk.node.put({ number: 2, name: "Bob", town: "Chur", phone: "b" });
        await desk.import(JANUARY, ...BY_NUMBER, "--no-update");
      },
    ],
    ["the earlier file had fewer columns", (desk) => desk.import("number,name\n2,Bob\n", ...BY_NUMBER)],
  ])("--previous does not recreate a deleted entry even though %s, but --replace does", async (_, begin) => {
    const desk = await ImportingNode.start();
    await begin(desk);
    await desk.node.remove(await desk.uuidOf("Bob"));
    expect(await desk.importEdition(FEBRUARY, ...BY_NUMBER)).toContain("1 entry was deleted in the meantime");
    expect(await namesIn(desk)).toEqual(["Ann", "Cy"]);
    await desk.import(FEBRUARY, "--replace", ...BY_NUMBER);
    expect(await namesIn(desk)).toEqual(["Ann", "Bob", "Cy"]);
  });
});

describe("importing after a deletion", () => {
  const entry = (name: string, more = "") => `dn: uid=${name}\nname: ${name}\nmail: ${name}@x\n${more}\n`;
  it("does not recreate a deleted LDIF entry when another entry has become multi-valued", async () => {
    const desk = await ImportingNode.start();
    await desk.import(entry("Ann") + entry("Bob"));
    await desk.node.remove(await desk.uuidOf("Bob"));
    expect(await desk.importEdition(entry("Ann", "mail: a@y\n") + entry("Bob"))).toContain(
      "deleted in the meantime (line 6)",
    );
  });

  it("skips the row of a deleted entry with --previous, even after the tombstone is purged", async () => {
    const node = await createNode();
    await node.addReplicationLines('changelog_max_age = "1s"');
    await node.start();
    const desk = new ImportingNode(node);
    await desk.import(JANUARY, ...BY_NUMBER);
    await node.remove(await desk.uuidOf("Bob"));
    await eventually(
      () => node.status(),
      ({ totals }) => totals.tombstones === 0,
    );
    expect(await desk.refusal(FEBRUARY, ...BY_NUMBER)).toContain("--previous FILE");
    await desk.importEdition(FEBRUARY, ...BY_NUMBER);
    expect(await namesIn(desk)).toEqual(["Ann", "Cy"]);
  });
});

describe("imports on disconnected nodes", () => {
  it("disconnected nodes end up with one entry for the same row", async () => {
    const [a, b] = await createSyncedPair();
    await Promise.all([a.pause(b), b.pause(a)]);
    await new ImportingNode(a).import("number,name,town\n1,Ann,Bern\n", ...BY_NUMBER);
    await new ImportingNode(b).import("number,name,town\n1,Ann,Bern\n", ...BY_NUMBER);
    const last = await b.put({ name: "zz" });
    await Promise.all([a.resume(b), b.resume(a)]);
    await eventually(() => a.has(last), Boolean);
    expect(await namesIn(new ImportingNode(a))).toEqual(["Ann", "zz"]);
  });

  it("when two nodes undo the same import, each node reports the entries that it removed or left in place", async () => {
    const [a, b] = await createSyncedPair();
    await Promise.all([a.pause(b), b.pause(a)]);
    for (const node of [a, b]) await new ImportingNode(node).import(JANUARY);
    const marks = [await a.put({ name: "za" }), await b.put({ name: "zb" })] as const;
    await Promise.all([a.resume(b), b.resume(a)]);
    await eventually(async () => (await b.has(marks[0])) && a.has(marks[1]), Boolean);
    for (const node of [b, a])
      expect(await new ImportingNode(node).undo()).toMatch(/removed 3|incomplete for 3 entries/);
  });

  it.each([[[]], [BY_NUMBER]])(
    "two sites that import the same row create separate entries, with the options %j",
    async (options) => {
      const hq = await ImportingNode.start();
      for (const name of ["shop-1", "shop-2"]) {
        const shop = await startShop(hq.node, name);
        await new ImportingNode(shop).import("number,name\n1,tea\n", ...options);
        const last = await shop.put({ name: "zz" });
        await eventually(() => hq.node.has(last), Boolean);
      }
      expect((await hq.content()).filter(({ name }) => name === "tea")).toMatchObject([
        { area: "shop-1" },
        { area: "shop-2" },
      ]);
    },
  );

  it("on a full node, rows with the same key in two different areas create separate entries", async () => {
    const hq = await ImportingNode.start();
    await shopToken(hq.node, "shop-1");
    for (const area of ["shop-1", "shop-2"]) await hq.import(`number,name,area\n1,tea,${area}\n`, ...BY_NUMBER);
    expect((await hq.content()).map(({ area }) => area).sort()).toEqual(["shop-1", "shop-2"]);
    // Deleting the entry in one area does not prevent importing the same key into a third area.
    await hq.node.remove((await hq.node.export()).match(/"uuid":"([^"]+)"[^\n]*"shop-2"/)?.[1] as string);
    await hq.import("number,name,area\n1,tea,shop-3\n", ...BY_NUMBER);
    expect((await hq.content()).map(({ area }) => area).sort()).toEqual(["shop-1", "shop-3"]);
  });
});
