import { describe, expect, it } from "vitest";
import { ImportingNode } from "../testing/importing-node.js";

const BY_NAME = ["--key", "name"];

/** Exports Ann and Bob, and then changes Bob's phone number as a colleague would. */
const exported = async (format: "table" | "lines" = "table") => {
  const desk = await ImportingNode.start();
  const ann = await desk.node.put({ name: "Ann Łąka-Müller", town: "Bern" });
  const bob = await desk.node.put({ name: "Bob", phone: "old" });
  const text = format === "table" ? await desk.table() : await desk.node.export();
  await desk.node.patch(bob, { phone: "new" });
  return { desk, ann, text, phone: async () => (await desk.node.entry(bob)).attributes.phone };
};

/** A line of an export does not show that a value which has changed since is unedited. */
const decisionFor = (format: "table" | "lines"): string[] => (format === "lines" ? ["--keep-changes"] : []);

describe("importing an edited export", () => {
  it.each(["table", "lines"] as const)(
    "does not revert other people's changes when an edited export is imported twice (%s)",
    async (format) => {
      const { desk, text, phone } = await exported(format);
      for (const _ of ["first", "again"]) await desk.import(text.replace("Bern", "Zug"), ...decisionFor(format));
      expect(await phone()).toBe("new");
    },
  );

  it.each<[string, "table" | "lines", string, object | undefined]>([
    ["clears a value that a colleague has changed", "table", "", { town: "Genf" }],
    ["clears a value that a colleague has removed", "table", "", { town: null }],
    ["changes a value that a colleague has removed", "table", "Zug", { town: null }],
    ["matches a colleague's change", "table", "Zug", { town: "Zug" }],
    ["matches a colleague's change", "lines", "Zug", { town: "Zug" }],
    ["is in an entry that a colleague has deleted", "table", "Zug", undefined],
  ])("changes nothing if the export's only edit %s (%s)", async (_, format, town, change) => {
    const { desk, ann, text } = await exported(format);
    await (change ? desk.node.patch(ann, change) : desk.node.remove(ann));
    const before = await desk.content();
    await desk.import(text.replace("Bern", town), "--keep-changes");
    expect(await desk.content()).toEqual(before);
  });

  it("keeps a value whose letters were replaced by question marks during re-encoding, and reports it", async () => {
    const { desk, text } = await exported();
    const before = await desk.content();
    const saved = Buffer.from(text.replace("\ufeff", "").replace("Łą", "??"), "latin1");
    expect(await desk.import(saved, "--encoding", "windows-1252")).toContain('name keeps the value "Ann Łąka-Müller"');
    expect(await desk.content()).toEqual(before);
  });
});

describe("an edit that does not match its column's type", () => {
  it("changes no other row when the suggested --text option is used", async () => {
    const desk = await ImportingNode.start();
    for (const room of [12, 14, 15]) await desk.node.put({ name: `in room ${room}`, room });
    const text = (await desk.table()).replace(",14,", ",14a,");
    expect(await desk.refusal(text)).toContain("--text room");
    await desk.import(text, "--text", "room");
    expect((await desk.content()).map(({ room }) => room)).toEqual([12, "14a", 15]);
  });

  it.each(["a, b, c", "[“a”]"])("rejects the cell %s for a set attribute", async (cell) => {
    const desk = await ImportingNode.start("tags merge=set");
    await desk.node.put({ tags: ["a"] });
    const text = (await desk.table()).replace('[""a""]', cell);
    expect(await desk.refusal(text)).toMatch(/line 2 .*\["a","b"\]/);
  });
});

describe("importing an unedited export", () => {
  it("reverts entries only with --replace, as the dry run predicts", async () => {
    const { desk, text, phone } = await exported();
    expect(await desk.import(text)).toContain('phone keeps the value "new"');
    expect(await desk.import(text, "--dry-run", "--replace")).toContain("phone new → old");
    expect(await phone()).toBe("new");
    await desk.import(text, "--replace");
    expect(await phone()).toBe("old");
  });

  it.each(["changed", "deleted"])(
    "reverts the remaining %s entries after part of the export has already been imported",
    async (what) => {
      const { desk, ann, text } = await exported("lines");
      const bob = await desk.uuidOf("Bob");
      for (const uuid of [ann, bob])
        await (what === "changed" ? desk.node.patch(uuid, { x: 1, name: "?" }) : desk.node.remove(uuid));
      await desk.import(text, "--uuid", ann, "--replace");
      await desk.import(text, "--replace");
      expect(await desk.content()).toEqual([
        { name: "Ann Łąka-Müller", town: "Bern" },
        { name: "Bob", phone: "old" },
      ]);
    },
  );

  it("imports an export from another database, even if it was created before the previous export was imported", async () => {
    const source = await ImportingNode.start("stock merge=counter");
    const tea = await source.node.put({ name: "tea" });
    const rum = await source.node.put({ name: "rum" });
    const texts: string[] = [];
    for (const stock of [10, 7, 4]) {
      await source.node.patch(tea, { stock, note: `day ${stock}` });
      texts.push(await source.node.export());
    }
    const desk = await ImportingNode.start("stock merge=counter");
    for (const [day, text] of texts.slice(0, 2).entries()) await desk.importAs(`day-${day}`, text, "--apply-edits");
    await source.node.patch(rum, { note: "new" });
    await desk.import(await source.node.export(), "--apply-edits");
    expect(await desk.content()).toEqual(await source.content());
  });

  it("reverts all entries to their exported values, even after an older export was imported", async () => {
    const { desk, ann, text } = await exported("lines");
    const newer = await desk.node.export();
    const content = await desk.content();
    await desk.importAs("older", text, "--replace");
    await desk.node.remove(ann);
    await desk.import(newer, "--replace");
    expect(await desk.content()).toEqual(content);
  });

  it("applies an export that is identical to an earlier one, if a different export was imported in between", async () => {
    const { desk: source, ann } = await exported();
    const desk = await ImportingNode.start();
    for (const town of ["Bern", "Zug", "Bern"]) {
      await source.node.patch(ann, { town });
      await desk.import(await source.table(), "--apply-edits");
    }
    expect(await desk.content()).toEqual(await source.content());
  });

  it("preserves the type of each value, regardless of the types in other entries", async () => {
    const desk = await ImportingNode.start("user.mail merge=set");
    for (const size of ["XL", "L", "7", 7]) await desk.node.put({ size, paid: size === 7 || "unknown" });
    await desk.node.put({ kind: "shop", mail: "s@x, t@x" });
    const text = await desk.table();
    const before = await desk.content();
    expect(await desk.import(text)).toContain("5 entries were already up to date");
    for (const line of text.split("\r\n").slice(1, -1)) await desk.node.remove(line.slice(0, 36));
    await desk.import(text, "--replace");
    expect(await desk.content()).toEqual(before);
  });
});

it("imports a corrected cell after the import of the incorrect cell was undone", async () => {
  const { desk, ann, text, phone } = await exported();
  await desk.import(text.replace("Bern", "Zugg"));
  await desk.undo();
  await desk.import(text.replace("Bern", "Zug"));
  expect((await desk.node.entry(ann)).attributes.town).toBe("Zug");
  expect(await phone()).toBe("new");
});

describe.each(["table", "lines"] as const)("a cell that was edited in an export (%s)", (format) => {
  it("applies a second edit to the same cell on request", async () => {
    const { desk, text } = await exported(format);
    await desk.import(text.replace("Bern", "Zgu"), ...decisionFor(format));
    await desk.import(text.replace("Bern", "Zug"), "--update", "town");
    expect(await desk.content()).toMatchObject([{ town: "Zug" }, { phone: "new" }]);
  });

  it("keeps an imported edit when another copy of the export with different edits is imported", async () => {
    const { desk, text } = await exported(format);
    await desk.import(text.replace("Bern", "Zug"), ...decisionFor(format));
    const copy = text.replace("Bern", "Sion");
    expect((await desk.importAs("copy", copy)).stderr).toContain('town has "Sion" in the file, but "Zug"');
    expect((await desk.importAs("copy", copy, "--keep-changes")).stderr).toContain('town keeps the value "Zug"');
    expect(await desk.content()).toMatchObject([{ town: "Zug" }, { phone: "new" }]);
  });
});

describe("importing a file again", () => {
  it("keeps a manual correction when the import is undone and the file is imported again", async () => {
    const desk = await ImportingNode.start("name unique");
    await desk.import("name,town\nAnn,Bern\n");
    await desk.node.patch(await desk.uuidOf("Ann"), { town: "Zug" });
    await desk.undo();
    await desk.refusal("name,town\nAnn,Bern\n");
    expect(await desk.content()).toEqual([{ name: "Ann", town: "Zug" }]);
  });

  it.each([7, 0])("leaves a counter at %i when its cell is empty", async (stock) => {
    const desk = await ImportingNode.start("name unique", "stock merge=counter");
    await desk.import("name,stock,price\ntea,10,1\n");
    await desk.node.patch(await desk.uuidOf("tea"), { stock });
    for (const cells of [",2", "10,3"]) await desk.importEdition(`name,stock,price\ntea,${cells}\n`, "--keep-changes");
    expect((await desk.content())[0]?.stock ?? 0).toBe(stock);
  });

  it.each([
    ["", "Genf", 'town keeps the value "Genf"'],
    ["Zug", null, "town stays empty"],
  ])(
    "reports on every import that the cell %j differs from the value %j that a colleague wrote",
    async (cell, town, words) => {
      const desk = await ImportingNode.start("name unique");
      await desk.import("name,town,phone\nAnn,Bern,a\n");
      await desk.node.patch(await desk.uuidOf("Ann"), { town });
      for (const _ of ["first", "again"])
        expect(await desk.importEdition(`name,town,phone\nAnn,${cell},a\n`, "--keep-changes")).toContain(words);
    },
  );

  it.each([
    ["a number that became a string", "name,phone\nAnn,1\nBob,2\nCy,3\n", ""],
    [
      "a value that became a list",
      "dn: cn=Ann\nname: Ann\nphone: a\n\ndn: cn=Bob\nname: Bob\nphone: b\n",
      "phone: c\n",
    ],
  ])("does not treat %s as a change in the file", async (_, list, more) => {
    const desk = await ImportingNode.start("name unique");
    await desk.import(list);
    await desk.node.patch(await desk.uuidOf("Ann"), { phone: "+41" });
    await desk.importEdition(list + more);
    expect(await desk.content()).toContainEqual(expect.objectContaining({ name: "Ann", phone: "+41" }));
  });

  it("undoing an earlier import preserves the counter value that a later import wrote", async () => {
    const desk = await ImportingNode.start("name unique", "stock merge=counter");
    for (const stock of [10, 100, 12])
      await desk.importAs(`list-${stock}`, `name,stock\ntea,${stock}\n`, "--update", "stock");
    for (const [name, stock] of [
      ["list-100", 12],
      ["list-12", 10],
    ] as const) {
      await desk.node.run("import", "--undo", name);
      expect(await desk.content()).toEqual([{ name: "tea", stock }]);
    }
  });

  it("updates an attribute that was changed to a counter after the previous import", async () => {
    const desk = await ImportingNode.start("name unique");
    await desk.import("name,stock\ntea,10\n");
    await desk.node.run("schema", "set", "stock", "merge=counter");
    await desk.import("name,stock\ntea,12\n", "--update", "stock");
    expect(await desk.content()).toEqual([{ name: "tea", stock: 12 }]);
  });

  it("keeps the existing type of a nested value", async () => {
    const desk = await ImportingNode.start();
    await desk.node.put({ name: "Ann", address: { zip: "3000" } });
    await desk.import("name,address.zip\nAnn,3001\nBob,8000\n", ...BY_NAME, "--update", "address");
    expect((await desk.content()).map(({ address }) => address)).toEqual([{ zip: "3001" }, { zip: "8000" }]);
  });

  it("converts numbers to strings with --text", async () => {
    const desk = await ImportingNode.start();
    await desk.import("name,version\nAnn,1.10\n");
    await desk.import("name,version\nAnn,1.10\n", "--text", "version", ...BY_NAME, "--update", "version");
    expect(await desk.content()).toEqual([{ name: "Ann", version: "1.10" }]);
  });

  it("updates a date, and treats it as unchanged on the next import", async () => {
    const desk = await ImportingNode.start("due type=date");
    await desk.import("name,due\nAnn,2026-01-02\n", ...BY_NAME);
    await desk.importEdition("name,due\nAnn,2026-02-03\n", ...BY_NAME);
    expect(await desk.content()).toEqual([{ name: "Ann", due: "2026-02-03T00:00:00.000Z" }]);
    expect(await desk.import("name,due\nAnn,2026-02-03\n", ...BY_NAME)).toContain("Nothing was changed");
  });

  it.each([
    ["LDIF", "dn: cn=Ann\nname: Ann\nrole: admin\n", "dn: cn=Ann\nname: Ann\n", []],
    ["JSON", '{"name":"Ann","role":"admin"}\n', '{"name":"Ann","role":null}\n', ["--bare"]],
  ])(
    "removes an attribute that is no longer in the %s file, but keeps attributes from other sources",
    async (_, first, next, options) => {
      const desk = await ImportingNode.start("name unique");
      await desk.import(first, ...options);
      await desk.importAs("phones", "name,phone\nAnn,a\n", "--update", "phone");
      await desk.importEdition(next, ...options);
      expect((await desk.content()).map(({ dn: _dn, ...rest }) => rest)).toEqual([{ name: "Ann", phone: "a" }]);
    },
  );

  it("keeps the sales since the export when it writes an edited count, which it does only once", async () => {
    const desk = await ImportingNode.start("stock merge=counter");
    const tea = await desk.node.put({ name: "tea", stock: 10 });
    const edited = (await desk.table()).replace(",10,", ",15,");
    await desk.node.patch(tea, { stock: { increment: -2 } });
    await desk.import(edited);
    expect(await desk.refusal(edited)).toContain("stock has 15 in the file, but 13");
    await desk.undo();
    expect(await desk.content()).toEqual([{ name: "tea", stock: 8 }]);
  });

  it("increments a counter that was zero when it was exported", async () => {
    const desk = await ImportingNode.start("stock merge=counter");
    await desk.node.patch(await desk.node.put({ name: "tea", stock: 1 }), { stock: 0 });
    await desk.import((await desk.table()).replace(",0,", ",6,"));
    expect(await desk.content()).toEqual([{ name: "tea", stock: 6 }]);
  });

  it("shows the resulting values of counters and map keys in a dry run", async () => {
    const desk = await ImportingNode.start("name unique", "stock merge=counter", "prices merge=map");
    await desk.import("name,stock,prices.chf\ntea,10,1\n");
    await desk.node.patch(await desk.uuidOf("tea"), { stock: 5 });
    const next = "name,stock,prices.chf\ntea,20,2\n";
    const flags = ["--update", "stock", "--update", "prices.chf"];
    expect(await desk.import(next, ...flags, "--dry-run")).toContain("line 2: stock 5 → 20\nline 2: prices.chf 1 → 2");
    await desk.import(next, ...flags);
    expect(await desk.content()).toMatchObject([{ stock: 20 }]);
  });
});

describe("importing with the schema of a kind", () => {
  it("removes a set element that is no longer in the file", async () => {
    const desk = await ImportingNode.start("user.roles merge=set");
    await desk.import('kind,name,roles\nuser,Ann,"[""write"",""read""]"\n', ...BY_NAME);
    await desk.importEdition("kind,name,roles\nuser,Ann,read\n", ...BY_NAME);
    expect(await desk.content()).toMatchObject([{ roles: ["read"] }]);
  });

  it("undo reverts set elements and increments, but keeps an entry that is still referenced", async () => {
    const desk = await ImportingNode.start(
      "product.tags merge=set",
      "product.stock merge=counter",
      "order.product reference=product",
    );
    const tea = await desk.node.put({ kind: "product", name: "tea", stock: 10, tags: ["a"] });
    await desk.import(
      'kind,name,stock,tags\nproduct,tea,15,"[""a"",""b""]"\nproduct,cup,1,\nproduct,pot,1,\n',
      ...BY_NAME,
      "--replace",
    );
    await desk.node.patch(tea, { stock: { increment: -2 }, tags: ["a", "b", "c"] });
    await desk.node.put({ kind: "order", name: "a", product: await desk.uuidOf("cup") });
    await desk.undo();
    expect(await desk.content()).toMatchObject([{ name: "a" }, { name: "cup" }, { stock: 8, tags: ["a", "c"] }]);
  });
});

it("undo reports an entry whose old unique value is now in use, and reverts the other entries", async () => {
  const desk = await ImportingNode.start("number unique");
  const ann = await desk.node.put({ number: 1, name: "Ann" });
  const bob = await desk.node.put({ number: 2, name: "Bob" });
  await desk.import(`uuid,number,name\n${ann},5,Ann\n${bob},2,Bobby\n`, "--apply-edits");
  await desk.node.put({ number: 1, name: "Cy" });
  expect(await desk.undo()).toContain(ann);
  expect(await desk.content()).toMatchObject([{ number: 5 }, { name: "Bob" }, { number: 1 }]);
});
