import { randomUUID } from "node:crypto";
import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { startCommand } from "../testing/command.js";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";

const LINES = 10_000;

/** The name of the only test that runs its node as a separate process. */
const DAEMON_KILLED = "resumes without duplicates after the daemon was killed";

let node: TestNode;

const linesOf = (count: number): string =>
  Array.from({ length: count }, (_, index) => `{"attributes":{"index":${index}}}\n`).join("");

beforeEach(async ({ task }) => {
  node = await createNode();
  node.isProcess = task.name === DAEMON_KILLED;
  await node.start();
  await writeFile(join(node.directory, "data.ndjson"), linesOf(LINES));
});

const entries = async (): Promise<number> => (await node.status()).totals.liveEntries;

const isUnderWay = async (from = 0): Promise<void> => {
  await eventually(entries, (count) => count >= from + 500);
};

/** Runs the import again and checks that each line exists exactly once. */
const expectResumes = async (): Promise<void> => {
  const { exitCode, stderr } = await node.run("import", "data.ndjson");
  expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
  const { stdout } = await node.run("export");
  const indexes = stdout
    .trim()
    .split("\n")
    .map((line) => (JSON.parse(line) as { attributes: { index: number } }).attributes.index);
  expect(indexes.sort((a, b) => a - b)).toEqual(Array.from({ length: LINES }, (_, index) => index));
  expect((await readdir(node.directory)).filter((name) => name.includes("data.ndjson"))).toEqual(["data.ndjson"]);
};

describe("resuming an interrupted import", () => {
  it("resumes without duplicates after Ctrl-C and after kill -9", async () => {
    const command = startCommand(["import", "data.ndjson"], node.directory);
    await isUnderWay();
    command.interrupt();
    const { exitCode, stderr } = await command.exited;
    expect(exitCode).toBe(1);
    expect(stderr).toMatch(/Cancelled after importing [\d,]+ entries\.\n {2}Rerun the command to import the rest/);
    const imported = await entries();
    expect(imported).toBeLessThan(LINES);

    const second = startCommand(["import", "data.ndjson"], node.directory);
    await isUnderWay(imported);
    second.kill();
    await second.exited;
    expect(await entries()).toBeLessThan(LINES);
    await expectResumes();
  });

  it(DAEMON_KILLED, async () => {
    const command = startCommand(["import", "data.ndjson"], node.directory);
    await isUnderWay();
    await node.stop("SIGKILL");
    expect((await command.exited).exitCode).not.toBe(0);
    await node.start();
    await expectResumes();
  });
});

it("import reports the attributes with custom merge types that it cannot import", async () => {
  const line = '{"attributes":{"title":"x"},"unread":{"scores":{"merge":"example.com/best","versions":[{"ada":9}]}}}\n';
  await writeFile(join(node.directory, "unread.ndjson"), line);
  const { exitCode, stderr } = await node.run("import", "unread.ndjson");
  expect(exitCode).toBe(0);
  expect(stderr).toContain('1 entry had attributes with unknown merge types ("unread")');
  expect((await node.run("export")).stdout).toContain('"attributes":{"title":"x"}');
});

it("import fails if the file does not contain an entry specified by --uuid", async () => {
  const there = randomUUID();
  const missing = randomUUID();
  await writeFile(join(node.directory, "one.ndjson"), `{"uuid":"${there}","attributes":{"title":"x"}}\n`);
  const { exitCode, stderr } = await node.run("import", "one.ndjson", "--uuid", there, "--uuid", missing);
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("1 of the 2 entries")]);
  expect(await entries()).toBe(0);
});

describe("import previews and safeguards", () => {
  const UPDATES = ["--update", "name", "--update", "phone"];
  const table = "name;size\nAnna;12,5\n";
  it("writes nothing with --dry-run, or if the file's format is ambiguous", async () => {
    await writeFile(join(node.directory, "list.csv"), table);
    const shown = await node.run("import", "--dry-run", "list.csv");
    expect(shown).toMatchObject({ exitCode: 0, stdout: "" });
    expect(shown.stderr).toMatch(/2 columns separated by semicolons, with a decimal comma:\n {2}name +text +"Anna"/);
    const plan = JSON.parse((await node.run("import", "--dry-run", "--json", "list.csv")).stdout);
    expect(plan).toMatchObject({ kind: "table", separator: ";", columns: [{ type: "text" }, { type: "number" }] });
    await writeFile(join(node.directory, "list.csv"), table.replace("12,5", "1.200"));
    const asked = await node.run("import", "list.csv");
    expect(asked.exitCode).toBe(2);
    expect(asked.stderr).toContain("--decimal comma");
    expect(await entries()).toBe(0);
  });

  it("asks for a key when a row has changed, and undoes imports one at a time", async () => {
    const file = join(node.directory, "list.csv");
    await writeFile(file, `${table}Bo;3,5\n`);
    expect((await node.run("import", "list.csv")).exitCode).toBe(0);
    const uuids = async () => (await node.run("export")).stdout.match(/"uuid":"[^"]*"/g);
    const before = await uuids();
    await writeFile(file, `${table}Bo;4,5\n`);
    const asked = await node.run("import", "list.csv");
    expect(asked).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining("line 3 has no key"),
    });
    expect((await node.run("import", "--key", "name", "--update", "size", "list.csv")).stderr).toContain(
      "0 created, 1 updated, 1 unchanged",
    );
    expect(await uuids()).toEqual(before);
    expect((await node.run("export")).stdout).toContain('"size":4.5');
    for (const other of [["--dry-run"], ["--restart"], ["--uuid", randomUUID()]])
      expect(await node.run("import", "--undo", ...other, "list.csv")).toMatchObject({ exitCode: 2 });
    expect((await node.run("import", "--undo", "list.csv")).stderr).toContain("restored values in 1");
    expect((await node.run("export")).stdout).toContain('"size":3.5');
    expect((await node.run("import", "--undo")).stderr).toContain("removed 2 entries");
    expect((await node.run("import", "--undo", "list.csv")).exitCode).toBe(1);
    expect((await node.run("import", "list.csv")).stderr).toContain("2 created");
    expect(await entries()).toBe(2);
  });

  it("rejects a CSV file in which two rows have the same UUID", async () => {
    const uuid = randomUUID();
    await writeFile(join(node.directory, "list.csv"), `uuid,name\n${uuid},chair\n${uuid},stool\n`);
    const refused = await node.run("import", "list.csv");
    expect(refused).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining("line 3 has the same uuid as an earlier"),
    });
    expect(await entries()).toBe(0);
  });

  it("previews the changes, and reports duplicate keys and unrelated rows before writing", async () => {
    const file = join(node.directory, "list.csv");
    const list = (...rows: readonly string[]) => writeFile(file, `number,name,town,phone\n${rows.join("\n")}\n`);
    await list("1,Zoë,Basel,555", "2,Bo,Chur,556");
    expect((await node.run("import", "list.csv")).exitCode).toBe(0);
    await list("1,Zo?,Basel,557", "2,Bo,Chur,556", "3,Cy,Bern,558");
    const planned = await node.run("import", "--dry-run", "--key", "number", ...UPDATES, "list.csv");
    expect(planned.stderr).toMatch(/line 2: phone 555 → 557.*1 created, 1 updated, 1 unchanged/s);
    await writeFile(join(node.directory, "cut.csv"), 'number,name\n7,Eve\n8,"Fay\n');
    expect((await node.run("import", "--dry-run", "cut.csv")).stderr).toMatch(
      /line 3 starts a quoted value.*Nothing was imported/,
    );
    expect(await entries()).toBe(2);
    expect((await node.run("import", "--key", "number", ...UPDATES, "list.csv")).exitCode).toBe(0);
    expect((await node.run("export")).stdout).toMatch(/"name":"Zoë","number":1,"phone":557/);
    await list("1,Ann,Basel,1", "1,Eve,Basel,1");
    const doubled = await node.run("import", "--key", "number", "list.csv");
    expect(doubled).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining("line 3 has the same number as an earlier"),
    });
    await list("1,chair,hall,9", "2,table,attic,8");
    const other = await node.run("import", "--key", "number", "list.csv");
    expect(other).toMatchObject({ exitCode: 1, stderr: expect.stringContaining("name (2), town (2), phone (2)") });
  });

  it("writes nothing if a key matches several entries, even if the key appears late in the file", async () => {
    for (const name of ["Ann", "Ben"]) await node.put({ number: 600, name });
    const rows = Array.from({ length: 700 }, (_, number) => `${number},Cy\n`);
    const { exitCode, stderr } = await node.runWith(`number,name\n${rows.join("")}`, "import", "--key", "number", "-");
    expect([exitCode, stderr]).toEqual([
      1,
      expect.stringContaining(
        "line 602 was rejected: number cannot be the key, because several entries have the value 600",
      ),
    ]);
    expect(await entries()).toBe(2);
  });

  it("applies the edits of an NDJSON export to the entries that have not changed since", async () => {
    const file = join(node.directory, "entries.ndjson");
    const entry = (attributes: object) => `${JSON.stringify({ attributes })}\n`;
    await writeFile(file, entry({ name: "tea", price: 1 }) + entry({ name: "cup", price: 2 }));
    expect((await node.run("import", "entries.ndjson")).exitCode).toBe(0);
    const exported = (await node.run("export")).stdout;
    const tea = /"uuid":"([^"]*)"[^\n]*"tea"/.exec(exported)?.[1] ?? "";
    const shown = async () => (await node.run("export")).stdout.match(/"name":"\w+","price":\d+/g)?.sort();
    expect((await node.run("entry", "patch", tea, '{"price":5}')).exitCode).toBe(0);
    await writeFile(file, exported.replace('"price":2', '"price":3'));
    expect((await node.run("import", "entries.ndjson")).exitCode).toBe(1);
    expect((await node.run("import", "entries.ndjson", "--keep-changes")).exitCode).toBe(0);
    expect(await shown()).toEqual(['"name":"cup","price":3', '"name":"tea","price":5']);
  });

  it("preserves an attribute's existing type", async () => {
    for (const rows of ["A-17,pot\n4711,tea\n", "4712,milk\n"]) {
      await writeFile(join(node.directory, "list.csv"), `sku,name\n${rows}`);
      expect(await node.run("import", "list.csv", "--key", "sku")).toMatchObject({ exitCode: 0 });
    }
    expect((await node.run("export")).stdout).toContain('"sku":"4712"');
  });
});
