import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { EntryJson } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import type { CommandResult } from "../testing/command.js";
import { converge, type TestNode } from "../testing/node.js";
import { createNode, createSyncedPair } from "../testing/nodes.js";

const entriesOf = async (node: TestNode): Promise<EntryJson[]> =>
  (await node.export()).split("\n").flatMap((line) => (line ? JSON.parse(line) : []));

const contentOf = async (node: TestNode): Promise<object[]> =>
  (await entriesOf(node)).map(({ uuid, attributes, hidden }) => ({ uuid, attributes, hidden }));

/** Runs the undo command that an import has printed. */
const typeUndo = async (node: TestNode, { stderr }: CommandResult): Promise<CommandResult> => {
  const [, printed = ""] = /concordat (import --undo \S+)/.exec(stderr) ?? [];
  const result = await node.run(...printed.split(" "));
  expect(result.exitCode, stderr + result.stderr).toBe(0);
  return result;
};

it("following the import command's suggestions preserves references and a partner's writes", async () => {
  const [a, b] = await createSyncedPair("", "[attributes.leader]\nreference = true\n");
  const importing = async (name: string, rows: string, ...options: string[]): Promise<CommandResult> => {
    await writeFile(join(a.directory, name), `number,name,town,phone\n${rows}`);
    return a.run("import", ...options, name);
  };
  const uuidOf = async (name: string): Promise<string> =>
    (await entriesOf(a)).find(({ attributes }) => attributes.name === name)?.uuid ?? "";
  const JANUARY = "1,Ann,Basel,555\n2,Ben,Chur,556\n3,Cy,Bern,557\n";
  const january = await importing("january.csv", JANUARY);
  const ann = await uuidOf("Ann");
  const ben = await uuidOf("Ben");
  const cy = await uuidOf("Cy");
  await converge(a, b);
  const team = await b.put({ leader: ben });
  await b.patch(ann, { phone: 999 });
  await converge(a, b);
  const before = await contentOf(b);
  expect((await importing("january (1).csv", JANUARY)).stderr).toContain("1 entry was changed in the database");

  const FEBRUARY = "1,Ann,Zug,555\n2,Ben,Zug,556\n3,Cy,Bern,557\n4,Dora,Zug,558\n";
  const [, key = ""] = /existing entries: +(--key \w+)/.exec((await importing("february.csv", FEBRUARY)).stderr) ?? [];
  const february = await importing("february.csv", FEBRUARY, ...key.split(" "));
  expect(february.stderr).toContain("1 created, 2 updated, 1 unchanged");
  await converge(a, b);
  expect((await b.entry(ann)).attributes).toMatchObject({ town: "Zug", phone: 999 });
  expect((await b.entry(team)).attributes).toEqual({ leader: ben });

  await typeUndo(a, february);
  await converge(a, b);
  expect(await contentOf(b)).toEqual(before);
  // Ann's entry has been modified, and the team refers to Ben, so both must survive the undo.
  await typeUndo(a, january);
  await converge(a, b);
  expect(await contentOf(b)).toEqual(before.filter((entry) => Object(entry).uuid !== cy));
});

it("the printed undo command works for an import from a pipe and for an import of discarded changes", async () => {
  const node = await createNode();
  await node.start();
  const first = await node.runWith("name,town\nAnn,Basel\n", "import", "-");
  await node.runWith("article,price\ntea,3\n", "import", "-");
  await typeUndo(node, first);
  const before = await contentOf(node);
  expect(before).toMatchObject([{ attributes: { article: "tea" } }]);

  await node.run("backup", "backup");
  await node.put({ name: "later" });
  await node.run("restore", "backup", "--discard-local-changes");
  const discarded = (await readdir(join(node.directory, "data"))).find((name) => name.startsWith("discarded-"));
  const recovered = await node.run("import", `data/${discarded}`);
  expect(await contentOf(node)).toHaveLength(2);
  await typeUndo(node, recovered);
  expect(await contentOf(node)).toEqual(before);
});

it("import and export warn about a repeated option only if it takes one value", async () => {
  const node = await createNode();
  await node.start();
  const repeated = ({ stderr }: CommandResult) => stderr.match(/(?<=warning: )--\S+/g);
  const options = "--kind a --kind b --key x --key y --columns y,x --columns x,y --text x --text y".split(" ");
  expect(repeated(await node.runWith("1,2\n", "import", "-", ...options))).toEqual(["--kind", "--columns"]);
  expect(repeated(await node.run("export", "--filter", "x pr", "--filter", "y pr"))).toEqual(["--filter"]);
});

it("an undo names a later file with the same rows, and importing that file again restores them", async () => {
  const node = await createNode();
  await node.start();
  await writeFile(join(node.directory, "all.csv"), "name,town\nAnn,Basel\nBen,Chur\n");
  await writeFile(join(node.directory, "some.csv"), "name,town\nBen,Chur\n");
  const first = await node.run("import", "all.csv", "--key", "name");
  await node.run("import", "some.csv", "--key", "name");
  expect((await typeUndo(node, first)).stderr).toMatch(/some\.csv.*Undid/s);
  await node.run("import", "some.csv", "--key", "name");
  expect(await entriesOf(node)).toMatchObject([{ attributes: { name: "Ben", town: "Chur" } }]);
});
