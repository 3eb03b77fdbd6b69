import { execFileSync } from "node:child_process";
import { beforeAll, expect, it } from "vitest";
import { ImportingNode } from "../testing/importing-node.js";

let desk: ImportingNode;

beforeAll(async () => {
  desk = await ImportingNode.start();
  const attributes = {
    at: { type: "date" },
    day: { type: "string", format: "day" },
    count: { type: "integer" },
    picture: { type: "bytes" },
    parent: { reference: "row" },
  };
  const { exitCode, stderr } = await desk.node.runWith(JSON.stringify({ row: attributes }), "schema", "apply", "-");
  expect(exitCode, stderr).toBe(0);
});

const OPTIONS = ["--kind", "row", "--key", "name"];

const attributesOf = async (name: string) => (await desk.content()).find((attributes) => attributes.name === name);

it("PostgreSQL's notation for bytes is read for a bytes attribute, and only there", async () => {
  const file = 'name,picture,note\nlogo,\\x00fF41,\\x41\nblank,"\\x",\n';
  await desk.import(file, ...OPTIONS);
  expect(await attributesOf("logo")).toMatchObject({ picture: { $bytes: "AP9B" }, note: "\\x41" });
  expect(await attributesOf("blank")).toMatchObject({ picture: { $bytes: "" } });
  expect(await desk.import(file, ...OPTIONS)).toContain("2 unchanged");
  await desk.refusal("name,picture\nodd,\\x123\n", ...OPTIONS);
});

it.for([
  ["at", "2024-03-01 08:00:00+01", ["infinity", "-infinity", "0000-00-00 00:00:00", '"NULL"']],
  ["day", "2024-03-01", ["infinity", "0000-00-00"]],
  ["count", "7", ['"\\N"']],
  ["undeclared number", "7", ['"null"', '"NULL"', `"it's $HOME"`]],
  ["issued", "01/03/2024", ["0000-00-00"], "--date", "issued=DD/MM/YYYY"],
  ["parent", "parent 0", ['"NULL"'], "--reference", "parent=row.name"],
] as const)(
  "the advice for markers in the column %s makes the import succeed",
  async ([column, value, markers, ...given]) => {
    const cells = [...Array(5).fill(value), ...markers];
    const file = `name,${column}\n${cells.map((cell, index) => `${column} ${index},${cell}\n`).join("")}`;
    const options = [...OPTIONS, ...given];
    for (const _ of markers) {
      const { stderr } = await desk.tryImport(file, ...options);
      const [, advised] = /--null ((?:'[^']*'|\\'|[\w.=-])+)/.exec(stderr.slice(stderr.indexOf("concordat:"))) ?? [];
      expect(advised, stderr).toBeDefined();
      options.push("--null", execFileSync("sh", ["-c", `printf %s ${advised}`], { encoding: "utf8" }));
    }
    await desk.import(file, ...options);
    const rows = (await desk.content()).filter(({ name }) => String(name).startsWith(column));
    expect(rows.map((row) => column in row)).toEqual(cells.map((cell) => cell === value));
  },
);
