import { describe, expect, it } from "vitest";
import { ImportingNode } from "../testing/importing-node.js";

const BY_SKU = ["--key", "sku"];
const JANUARY = "sku,name,price\nA-1,Assam,12.9\nA-2,Sencha,9.8\n";

const lastLine = (text: string): string | undefined => text.trimEnd().split("\n").at(-1);

describe("kinds and areas", () => {
  it("looks up a key only within the kind that a column or --kind specifies", async () => {
    const desk = await ImportingNode.start();
    await desk.import("kind,id,name,town\ncustomer,1,Ann,Basel\n", "--key", "id");
    await desk.import("kind,id,name,price\nproduct,1,Assam,12.9\n", "--key", "id");
    for (const [kind, name] of [
      ["order", "o"],
      ["invoice", "i"],
      ["order", "p"],
    ] as const)
      await desk.import(`id,name\n1,${name}\n`, "--key", "id", "--kind", kind, "--update", "name");
    const found = (await desk.content()).map(({ kind, name }) => `${kind} ${name}`);
    expect(found).toEqual(["customer Ann", "product Assam", "invoice i", "order p"]);
    expect(await desk.refusal("kind,id\norder,2\n", "--kind", "invoice")).toContain('but --kind is "invoice"');
  });

  it("looks up a key within the area, even if many areas have that key", async () => {
    const desk = await ImportingNode.start();
    const areas = [..."abcdefghijkl"];
    for (const area of areas) await desk.node.put({ area, sku: "TEA", count: 1 });
    for (const area of areas) await desk.import("sku,count\nTEA,2\n", ...BY_SKU, "--area", area, "--update", "count");
    expect((await desk.content()).map(({ count }) => count)).toEqual(areas.map(() => 2));
  });

  it("does not match a row to an entry of a different kind, even if their unique keys are equal", async () => {
    const desk = await ImportingNode.start("sku unique");
    await desk.import(JANUARY, "--kind", "product");
    expect(await desk.refusal(JANUARY, "--kind", "offer")).toContain("must be unique");
  });

  it.each([
    ["--kind product --area all", { kind: "product", area: "all" }],
    ["--no-kind --no-area", {}],
  ])(
    "requires flags such as %s if the matched entries have a kind and area, but new rows do not",
    async (flags, scope) => {
      const desk = await ImportingNode.start();
      await desk.node.put({ kind: "product", area: "all", sku: "A-1", name: "Assam", price: 1 });
      expect(await desk.refusal(JANUARY, ...BY_SKU)).toContain(flags);
      await desk.import(JANUARY, ...BY_SKU, ...flags.split(" "), "--no-update");
      expect((await desk.content()).slice(1)).toEqual([{ ...scope, sku: "A-2", name: "Sencha", price: 9.8 }]);
    },
  );
});

it("lists all columns that differ from existing attributes in case or type, and suggests flags to fix them", async () => {
  const desk = await ImportingNode.start();
  await desk.import(JANUARY, ...BY_SKU);
  const february = "SKU,Name,price\nA-1,Assam,€13.90\nA-2,Sencha,€9.80\n";
  const message = await desk.refusal(february, ...BY_SKU);
  expect(message).toMatch(/"SKU" differs only in case.*"Name" differs only in case.*"price" has "€13.90"/);
  expect(message).toMatch(/--columns sku,name,price.*--text price/s);
  await desk.import(february, "--columns", "sku,name,price", "--text", "price", ...BY_SKU, "--update", "price");
  expect((await desk.content()).map(({ price }) => price)).toEqual(["€13.90", "€9.80"]);
});

it("treats an unquoted NULL as empty, keeps a quoted NULL, and accepts other null markers with --null", async () => {
  const desk = await ImportingNode.start();
  expect(await desk.import('name,town\n"NULL",NULL\n')).toContain("An unquoted NULL or \\N counts as an empty cell");
  const films = "name,gross\nAlpha,256\nBeta,#N/A\n";
  expect(await desk.refusal(films)).toContain("--null 'gross=#N/A'");
  await desk.import(films, "--null", "#N/A", "--no-key");
  expect(await desk.content()).toEqual([{ name: "Alpha", gross: 256 }, { name: "Beta" }, { name: "NULL" }]);
});

it("prints the command with all inferred options, the number of entries missing from the file, and a summary", async () => {
  const desk = await ImportingNode.start();
  await desk.import("sku,name,price\nA,a,1\nB,b,1\nC,c,1\nD,d,1\nE,e,1\n", ...BY_SKU);
  await desk.node.patch(await desk.uuidOf("c"), { price: 5 });
  await desk.node.remove(await desk.uuidOf("d"));
  const february = "sku,name,price\nA,a,1\nB,b,2\nC,c,1\nD,d,1\nF,f,1\n";
  const summary = "1 created, 1 updated, 1 unchanged, 2 skipped (1 changed in the database, 1 deleted in the database)";
  expect(lastLine(await desk.importEdition(february, ...BY_SKU, "--dry-run"))).toContain(summary);
  const report = await desk.import(february, ...BY_SKU, "--previous", "previous");
  expect(report).toContain("concordat import file --key sku --previous previous --encoding utf-8 --separator ");
  expect(report).toContain("1 entry was not in the file");
  expect(lastLine(report)).toBe(summary);
});

describe("--dry-run", () => {
  const many = Array.from({ length: 600 }, (_, at) => `S${at},N${at}\n`).join("");
  it.each([
    ["an unreadable line", '{"attributes":{"name":"Ann"}}\n{"attributes":{"name":\n', "line 2 "],
    ["a missing required value", "sku,name\nA,a\nB,\n", "line 3 "],
    ["a repeated unique value", "sku,name\nA,a\nB,a\n", "must be unique"],
    ["a unique value that is repeated in a later batch", `sku,name\n${many}B,N0\n`, "line 602 "],
  ])("a dry run fails in the same way as a real import for %s", async (_, text, reason) => {
    const desk = await ImportingNode.start("name required unique");
    const options = text.startsWith("sku") ? BY_SKU : [];
    const dry = await desk.tryImport(text, ...options, "--dry-run");
    expect(dry.stderr).toContain(reason);
    expect(await desk.content()).toEqual([]);
    expect([dry.exitCode, (await desk.tryImport(text, ...options)).exitCode]).toEqual([1, 1]);
  });

  it("a dry run leaves no entry, unique value or import record behind", async () => {
    const desk = await ImportingNode.start("name unique");
    await desk.import(JANUARY, "--dry-run");
    expect(await desk.node.ask("GET", "/v1/admin/imports")).toEqual([]);
    await desk.node.put({ name: "Assam" });
    expect(await desk.content()).toEqual([{ name: "Assam" }]);
  });
});

it("imports an LDIF attribute as an array in all entries, even if only the last entry has several values", async () => {
  const desk = await ImportingNode.start();
  const long = `dn: cn=a\nname: a\nmember: x\ndescription: ${"x".repeat(400_000)}\n\n`;
  await desk.import(`${long}dn: cn=b\nname: b\nmember: x\nmember: y\n`);
  expect((await desk.content()).map(({ member }) => member)).toEqual([["x"], ["x", "y"]]);
});

it("undo does not delete an imported entry if a user has since removed one of its attributes", async () => {
  const desk = await ImportingNode.start();
  await desk.import("name,phone\nAnn,a\nBen,b\n");
  const ben = await desk.uuidOf("Ben");
  await desk.node.patch(ben, { phone: null });
  expect(await desk.undo()).toContain(ben);
  expect(await desk.content()).toEqual([{ name: "Ben" }]);
});

it.each(["point", "comma"])(
  "a CSV export with a decimal %s quotes cells that contain any common separator",
  async (decimal) => {
    const desk = await ImportingNode.start();
    const cells = ["thanks;Ann", "welcome,Bob", "bye|Cy"];
    for (const remark of [...cells, "thanks;=1+3", "welcome,=1+4", "bye|=1+5"]) await desk.node.put({ remark });
    const { stdout } = await desk.node.run("export", "--csv", "--decimal", decimal);
    for (const cell of cells) expect(stdout).toContain(`"${cell}"`);
    expect(stdout).not.toContain("=1+");
  },
);
