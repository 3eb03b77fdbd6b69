import { writeFile } from "node:fs/promises";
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

/** Returns the words of the command that a stopped import has printed for a purpose, with its placeholder replaced. */
const printedAfter = (purpose: string, { stderr }: CommandResult, value: string): string[] =>
  new RegExp(`${purpose}:\n +concordat (.*)`)
    .exec(stderr)?.[1]
    ?.replace(/COLUMN|FILE/, value)
    .split(" ") ?? [stderr];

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
  expect((await importing("january (1).csv", JANUARY)).stderr).toContain("phone keeps the value 999");

  const FEBRUARY = "1,Ann,Zug,555\n2,Ben,Zug,556\n3,Cy,Bern,557\n4,Dora,Zug,558\n";
  const withKey = printedAfter("existing entries", await importing("february.csv", FEBRUARY), "number");
  const february = await a.run(...printedAfter("imported last", await a.run(...withKey), "january.csv"));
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

it("the printed undo command works for an import from a pipe", async () => {
  const node = await createNode();
  await node.start();
  const first = await node.runWith("name,town\nAnn,Basel\n", "import", "-");
  await node.runWith("article,price\ntea,3\n", "import", "-", "--no-key");
  await typeUndo(node, first);
  expect(await contentOf(node)).toMatchObject([{ attributes: { article: "tea" } }]);
});

it("import and export warn about a repeated option only if it takes one value", async () => {
  const node = await createNode();
  await node.start();
  const repeated = ({ stderr }: CommandResult) => stderr.match(/(?<=warning: )--\S+/g);
  const options = "--kind a --kind b --key x --key y --columns y,x --columns x,y --text x --text y".split(" ");
  expect(repeated(await node.runWith("1,2\n", "import", "-", ...options))).toEqual(["--kind", "--columns"]);
  expect(repeated(await node.run("export", "--filter", "x pr", "--filter", "y pr"))).toEqual(["--filter"]);
});
