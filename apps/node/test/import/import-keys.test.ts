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
    expect(await desk.import(FEBRUARY.replace("number", column), "--key", key)).toContain(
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
      await desk.import("number,name,town\n1,Ann,Zug\n2,Bob,Chur\n", ...BY_NUMBER);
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
      await desk.import("kind,number,name,price\nproduct,1,chair,7\n");
      expect((await desk.content()).slice(0, 2)).toEqual([
        { kind: "customer", number: 1, name: "Ann", town: "Bern" },
        { kind: "product", number: 1, name: "chair", price: 7 },
      ]);
    },
  );

  it("reuses the key of the last import with the same columns, unless that import was undone", async () => {
    const desk = await ImportingNode.start();
    await desk.import(JANUARY);
    await desk.import(FEBRUARY, ...BY_NUMBER);
    expect(await desk.import(JANUARY.replace("Chur", "Sion"))).toMatch(
      /matched to entries by number.*0 created, 1 updated/s,
    );
    for (const _ of ["March", "February"]) await desk.undo();
    expect(await desk.refusal(FEBRUARY)).toContain("--key number");
  });

  it.each([
    ["a later import was undone", "sku,price\nA,3\n", true],
    ["the file has an extra column", "sku,price,stock\nA,3,1\n", false],
    ["the file is JSON with an extra field", '{"sku":"A","price":3,"offer":true}\n', false],
  ])("reuses the key from the previous import even though %s", async (_, list, undoes) => {
    const desk = await ImportingNode.start();
    for (const price of [1, 2]) await desk.import(`sku,price\nA,${price}\n`, "--key", "sku");
    if (undoes) await desk.undo();
    await desk.importAs("next", list, ...(list.startsWith("{") ? ["--bare"] : []));
    expect(await desk.content()).toMatchObject([{ sku: "A", price: 3 }]);
  });

  it("after an entry's key changes, the original row still matches the entry, but an edited row creates a new entry", async () => {
    const desk = await ImportingNode.start("number unique");
    await desk.import(JANUARY);
    await desk.node.patch(await desk.uuidOf("Bob"), { number: 20 });
    expect(await desk.import(JANUARY)).toContain("1 entry was changed in the database");
    expect(await desk.import(JANUARY.replace("Bob", "Zoe"))).toContain(
      "used to belong to a different entry are treated as new entries (line 3)",
    );
    expect(await namesIn(desk)).toEqual(["Ann", "Bob", "Cy", "Zoe"]);
  });

  it.each([
    ["all numbers and dates are new", "price,stock,day\n1,10,5,2026-01-01", "price,stock,day\n1,11,4,2026-01-02"],
    ["a string has changed and a column is new", "status\n1,open", "status,tracking\n1,shipped,X1"],
  ])("matches the rows of an updated file even if %s", async (_, first, next) => {
    const desk = await ImportingNode.start("number unique");
    await desk.import(`number,${first}\n`);
    expect(await desk.import(`number,${next}\n`)).toContain("0 created, 1 updated");
  });

  it("matches a row by whichever unique attribute has not changed", async () => {
    const desk = await ImportingNode.start("email unique", "number unique");
    await desk.import("email,name,number\na@x,Ann,1\nb@x,Bob,2\n");
    expect(await desk.import("email,name,number\nnew@x,Ann,1\nb@x,Bob,2\n")).toContain(
      "0 created, 1 updated, 1 unchanged",
    );
  });
});

describe("rejected imports", () => {
  it("rejects two rows with the same key, even in an empty database", async () => {
    const desk = await ImportingNode.start();
    expect(await desk.refusal(`${JANUARY}1,Dora,Sion,d\n`, ...BY_NUMBER)).toContain(
      "line 5 has the same number as an earlier",
    );
  });

  it("rejects a key that is not in the file", async () => {
    const desk = await ImportingNode.start();
    expect(await desk.refusal(JANUARY, "--key", "id")).toContain("The columns are number, name");
    expect(await desk.refusal('{"name":"Ann"}\n', "--bare", "--key", "id")).toContain('no row has a value for "id"');
  });

  it("rejects an unrelated file whose keys collide with existing entries, and accepts it with --replace", async () => {
    const desk = await ImportingNode.start("number unique");
    await desk.import(JANUARY);
    const things = "number,name,price\n1,chair,5\n2,table,7\n";
    expect(await desk.refusal(things)).toMatch(/rename its number column.*--replace/);
    await desk.import(things.replace("number", "article"));
    expect(await namesIn(desk)).toEqual(["Ann", "Bob", "Cy", "chair", "table"]);
    expect(await desk.import(things, "--replace")).toContain("0 created, 2 updated");
  });

  it("rejects a file whose keys all match entries with unrelated content", async () => {
    const desk = await ImportingNode.start();
    await desk.import("number,name,place\n1,Ann,Bern\n", ...BY_NUMBER);
    expect(await desk.refusal("number,name,place\n1,chair,store\n", ...BY_NUMBER)).toContain("with unrelated content");
  });

  it.each([
    [["--no-key"], ["Ann", "Xia"]],
    [BY_NUMBER, ["Xia"]],
  ])(
    "rejects a file if the previous import's key matches only unrelated entries, but accepts it with %j",
    async (options, names) => {
      const desk = await ImportingNode.start();
      await desk.import("number,name,class\n1,Ann,4a\n", ...BY_NUMBER);
      const other = "number,name,class\n1,Xia,4b\n";
      expect(await desk.refusal(other)).toContain(`add ${options.join(" ")}`);
      for (const again of [options, []]) await desk.import(other, ...again);
      expect(await namesIn(desk)).toEqual(names);
    },
  );

  it.each(["number,name\n1,Kitchen\n", "number,name,town,seats\n1,Kitchen,,4\n"])(
    "does not reuse the key from a file of people when importing the file of rooms %j",
    async (rooms) => {
      const desk = await ImportingNode.start();
      await desk.import("number,name,town\n1,Ann,\n", ...BY_NUMBER);
      expect(await desk.refusal(rooms)).toContain("--no-key");
    },
  );

  it.each([
    ["the same file", "file", "sku,price\nA,10\n"],
    ["another file with the same strings", "next", "sku,name,price,stock\nA,chair,10,10\n"],
  ])("asks for a key when all numeric values have changed in %s", async (_, name, list) => {
    const desk = await ImportingNode.start();
    await desk.import(list);
    expect(await desk.importAs(name, list.replaceAll("10", "11"))).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining("--key sku"),
    });
  });

  const many = Array.from({ length: 1_100 }, (_, at) => `${100 + at},N${at},Sion,p${at}\n`).join("");
  it.each([
    ["next to rows without a number", `${FEBRUARY},Dora,Genf,\n,Dora,Sion,\n`],
    ["after many new rows", `number,name,town,phone\n${many}2,Bob,Davos,b\n`],
    ["with more columns", "number,name,born,mail,since\n1,Ann,1970,a@x,2001\n"],
  ])("asks for a key if a row looks like an update to an existing entry (%s), even in a dry run", async (_, list) => {
    const desk = await ImportingNode.start();
    await desk.import(JANUARY);
    const advice = /has the same number as an existing entry.*--key number/s;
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
    await desk.import(next);
    expect(await desk.undo()).toContain("removed 1 entry");
  });

  it("suggests a key that is missing from the first JSON object", async () => {
    const desk = await ImportingNode.start();
    const list = (name: string) => `{"note":"x"}\n{"number":2,"name":"${name}","town":"Chur"}\n`;
    await desk.import(list("Bob"), "--bare");
    expect(await desk.refusal(list("Bobby"), "--bare")).toContain("--key number");
  });

  it.each([
    ["--no-key", "february", "Ann,Bob,Bob,Cy"],
    ["--restart", "file", "Ann,Bob,Bob,Cy"],
    ["--restart", "february", "Ann,Ann,Bob,Bob,Cy,Cy"],
  ])('%s inserts a changed row only once when "%s" is imported twice, leaving %s', async (option, name, names) => {
    const desk = await ImportingNode.start();
    await desk.import(JANUARY);
    expect(await desk.refusal(FEBRUARY)).toContain(option);
    for (const _ of ["first", "again"]) await desk.importAs(name, FEBRUARY, option);
    expect((await namesIn(desk)).join()).toBe(names);
  });

  it("matches a row to an identical entry from any source, and remembers the match", async () => {
    const desk = await ImportingNode.start();
    await desk.import("name,town\nAnn,Bern\nAnn,Zug\nBob,Zug\n");
    const bob = await desk.node.put({ name: "Bob", town: "Zug", note: "by hand" });
    const list = "town,name\nBern,Ann\nZug,Ann\nZug,Bob\nZug,Bob\nZug,Bob\n";
    expect(await desk.import(list)).toContain("1 created, 0 updated, 4 unchanged");
    await desk.node.patch(bob, { town: "Sion" });
    expect(await desk.import(list)).toContain("1 entry was changed in the database");
    expect(await namesIn(desk)).toEqual(["Ann", "Ann", "Bob", "Bob", "Bob"]);
  });

  it("--restart does not modify existing entries", async () => {
    const desk = await ImportingNode.start();
    await desk.import(JANUARY);
    await desk.import(FEBRUARY, ...BY_NUMBER);
    await desk.import(JANUARY, "--restart");
    expect((await desk.content())[1]).toMatchObject({ name: "Bob", town: "Davos" });
  });
});

describe("entries that were deleted after an import", () => {
  const deleteBob = async (desk: ImportingNode) => desk.node.remove(await desk.uuidOf("Bob"));
  it.each<[string, (desk: ImportingNode) => Promise<unknown>]>([
    ["it was imported without a key", (desk) => desk.import(JANUARY)],
    [
      "it was created manually",
      async (desk) => {
        await desk.node.put({ number: 2, name: "Bob", town: "Chur", phone: "b" });
        await desk.import(JANUARY, ...BY_NUMBER);
      },
    ],
    ["the earlier file had fewer columns", (desk) => desk.import("number,name\n2,Bob\n", ...BY_NUMBER)],
    [
      "an import that restored it was undone",
      async (desk) => {
        await desk.import(JANUARY, ...BY_NUMBER);
        await deleteBob(desk);
        await desk.import(JANUARY, "--replace", ...BY_NUMBER);
        return desk.undo();
      },
    ],
  ])("does not recreate a deleted entry even though %s, but --replace restores it with its UUID", async (_, begin) => {
    const desk = await ImportingNode.start();
    await begin(desk);
    const bob = await desk.uuidOf("Bob");
    if (bob) await deleteBob(desk);
    expect(await desk.import(FEBRUARY, ...BY_NUMBER)).toContain("1 entry was deleted in the meantime");
    expect(await namesIn(desk)).toEqual(["Ann", "Cy"]);
    await desk.import(FEBRUARY, "--replace", ...BY_NUMBER);
    expect(await desk.uuidOf("Bob")).toContain(bob || "-");
  });
});

describe("importing after a deletion", () => {
  const entry = (name: string, more = "") => `dn: uid=${name}\nname: ${name}\nmail: ${name}@x\n${more}\n`;
  it("does not recreate a deleted LDIF entry when another entry has become multi-valued", async () => {
    const desk = await ImportingNode.start();
    await desk.import(entry("Ann") + entry("Bob"));
    await desk.node.remove(await desk.uuidOf("Bob"));
    expect(await desk.import(entry("Ann", "mail: a@y\n") + entry("Bob"))).toContain("deleted in the meantime (line 6)");
  });

  it.each([
    [
      "a file with an extra column as the same data set",
      "number,name,town,phone,born\n2,Bob,Chur,b,1970\n",
      ["Ann", "Cy"],
    ],
    ["a file with different columns as a new data set", "number,article,price\n2,chair,5\n", ["Ann", "Cy", undefined]],
  ])("treats %s, even after the tombstones are purged", async (_, list, names) => {
    for (const isPurged of [false, true]) {
      const node = await createNode();
      if (isPurged) await node.addReplicationLines('changelog_max_age = "1s"');
      await node.start();
      const desk = new ImportingNode(node);
      await desk.import(JANUARY, ...BY_NUMBER);
      await node.remove(await desk.uuidOf("Bob"));
      await eventually(
        () => node.status(),
        ({ totals }) => !isPurged || totals.tombstones === 0,
      );
      await desk.import(list, ...BY_NUMBER);
      expect(await namesIn(desk)).toEqual(names);
    }
  });
});

describe("imports on disconnected nodes", () => {
  it.each([
    ["one entry for the same row", "number,name,town\n1,Ann,Bern\n", ["Ann"]],
    ["two entries for rows from unrelated files", "number,name,price\n1,chair,5\n", ["Ann", "chair"]],
  ])("disconnected nodes end up with %s", async (_, list, names) => {
    const [a, b] = await createSyncedPair();
    await Promise.all([a.pause(b), b.pause(a)]);
    await new ImportingNode(a).import("number,name,town\n1,Ann,Bern\n", ...BY_NUMBER);
    await new ImportingNode(b).import(list, ...BY_NUMBER);
    const last = await b.put({ name: "zz" });
    await Promise.all([a.resume(b), b.resume(a)]);
    await eventually(() => a.has(last), Boolean);
    expect(await namesIn(new ImportingNode(a))).toEqual([...names, "zz"]);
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

it("an interrupted import and its continuation are undone together", async () => {
  const desk = await ImportingNode.start("name required");
  const list = (name: string) =>
    `number,name\n${Array.from({ length: 600 }, (_, at) => `${at + 1},${at === 550 ? name : `N${at}`}\n`).join("")}`;
  expect(await desk.tryImport(list(""))).toMatchObject({ exitCode: 1 });
  await desk.importAs("between", "name\nAnn\n");
  await desk.import(list("Zed"));
  expect(await desk.undo()).toContain("removed 600 entries");
});
