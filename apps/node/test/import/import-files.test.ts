import { execFile } from "node:child_process";
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { beforeEach, describe, expect, it } from "vitest";
import { CLI } from "../testing/command.js";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";

let node: TestNode;

beforeEach(async () => {
  node = await createNode();
  await node.start();
});

const path = (name: string): string => join(node.directory, name);

const titles = async (): Promise<string[]> => {
  const { stdout } = await node.run("export");
  const lines = stdout.split("\n").filter((line) => line !== "");
  return lines.map((line) => (JSON.parse(line) as { attributes: { title: string } }).attributes.title).sort();
};

/** Runs a shell script, so that a test can use pipes. */
const shell = (script: string) =>
  promisify(execFile)("sh", ["-c", script, process.execPath, CLI], { cwd: node.directory });

const ENTRIES = ["a", "ü"].map((title) => ({ attributes: { title } }));
const LINES = ENTRIES.map((entry) => `${JSON.stringify(entry)}\n`).join("");

describe("import file formats", () => {
  it.each<[string, string | Uint8Array]>([
    ["a JSON array on one line", JSON.stringify(ENTRIES)],
    ["a JSON array that spans several lines", JSON.stringify(ENTRIES, null, 2)],
    ["JSON objects that span several lines", ENTRIES.map((entry) => JSON.stringify(entry, null, 2)).join("\n")],
    ["a gzip file", gzipSync(LINES)],
    ["a CSV file from a spreadsheet", "sep=;\r\ntitle;city\r\na;Oslo\r\n\r\nü;\r\n"],
    ["a UTF-16 file", Buffer.from(`\ufeff${LINES.replaceAll("\n", "\r\n")}`, "utf16le")],
  ])("imports %s", async (_, content) => {
    await writeFile(path("file"), content);
    expect(await node.run("import", "file")).toMatchObject({ exitCode: 0 });
    expect(await titles()).toEqual(["a", "ü"]);
    expect(await readdir(node.directory)).not.toContain("file.import");
  });

  it("imports from a named pipe", async () => {
    await writeFile(path("file"), LINES);
    await shell('mkfifo pipe && { cat file > pipe & } && "$0" "$1" import pipe');
    expect(await titles()).toEqual(["a", "ü"]);
  });

  it("imports a CSV column of numbers as strings on request", async () => {
    await writeFile(path("file"), "title,zip\na,01234\nb,12345\n");
    await node.run("import", "file");
    await writeFile(path("file"), "title,zip\nc,12345\nd,01234\n");
    expect((await node.run("import", "file")).stderr).toContain("--text zip");
    expect((await node.run("import", "--text", "zip", "--no-key", "file")).stderr).toContain("2 created");
    expect((await node.run("export")).stdout.match(/"zip":[^,}]*/g)?.sort()).toEqual(
      ["01234", "01234", "12345", "12345"].map((zip) => `"zip":"${zip}"`),
    );
  });

  it("accepts a separator by name, and rejects a letter as a separator", async () => {
    await writeFile(path("file"), "title\tcity\na\tOslo\n");
    expect(await node.run("import", "--separator", "x", "file")).toMatchObject({ exitCode: 2 });
    expect(await node.run("import", "--separator", "tab", "file")).toMatchObject({ exitCode: 0 });
    expect((await node.run("export")).stdout).toContain('{"city":"Oslo","title":"a"}');
  });

  it("suggests an encoding for a file that is not UTF-8, and imports it with that encoding", async () => {
    await writeFile(path("file"), Buffer.from("title;size;price\r\na;12²;5 \x80\r\n", "latin1"));
    const { stderr } = await node.run("import", "file");
    const [, option] = /CSV UTF-8.*--encoding (\S+)$/ms.exec(stderr.trim()) ?? [];
    await shell(`"$0" "$1" import --encoding ${option} file`);
    expect((await node.run("export")).stdout).toContain('{"price":"5 €","size":"12²","title":"a"}');
  });

  it("the bundled command parses full-width digits as numbers", async () => {
    await writeFile(path("file"), "title,count\na,１２\n");
    await shell('"$0" "$1" import file');
    expect((await node.run("export")).stdout).toContain('{"count":12,"title":"a"}');
  });

  it("rejects unsupported formats without leaving files behind", async () => {
    await writeFile(path("file"), "---\ntitle: a\n");
    const { exitCode, stderr } = await node.run("import", "file");
    expect(exitCode).toBe(2);
    expect(stderr).toContain("this file is YAML, which cannot be imported");
    await mkdir(path("folder"));
    expect((await node.run("import", "folder")).stderr).toContain("it is a directory");
    expect((await readdir(node.directory)).filter((name) => name.endsWith(".import"))).toEqual([]);
  });
});

describe("resuming an interrupted import", () => {
  const numbered = Array.from({ length: 700 }, (_, index) => ({
    attributes: { title: String(index).padStart(3, "0") },
  }));
  const all = numbered.map(({ attributes }) => attributes.title);

  it("resumes without duplicates after the file's line endings have changed", async () => {
    const lines = numbered.map((entry) => JSON.stringify(entry));
    await writeFile(path("file"), lines.with(650, "{oops").join("\n"));
    expect((await node.run("import", "file")).stderr).toContain("file: line 651 ");
    await writeFile(path("file"), `\ufeff${lines.join("\r\n")}`);
    expect(await node.run("import", "file")).toMatchObject({ exitCode: 0 });
    expect(await titles()).toEqual(all);
  });

  it("resumes the import of a JSON array without duplicates", async () => {
    const text = JSON.stringify(numbered, null, 1);
    await writeFile(path("file"), text.replace('"650"', "650a"));
    expect((await node.run("import", "file")).stderr).toContain("file: line 3,254 is not valid JSON");
    await writeFile(path("file"), text);
    expect(await node.run("import", "file")).toMatchObject({ exitCode: 0 });
    expect(await titles()).toEqual(all);
  });

  it("resumes the import of a truncated gzip file without duplicates", async () => {
    const lines = numbered.map((entry) => `${JSON.stringify(entry)}\n`).join("");
    const packed = gzipSync(lines, { level: 0 });
    await writeFile(path("file"), packed.subarray(0, -2000));
    expect((await node.run("import", "file")).stderr).toContain("gzip file is corrupt or truncated");
    await writeFile(path("file"), packed);
    expect(await node.run("import", "file")).toMatchObject({ exitCode: 0 });
    expect(await titles()).toEqual(all);
  });
});

it("importing an export restores deleted entries with their original UUIDs", async () => {
  await node.runWith(LINES, "import", "-");
  const { stdout } = await node.run("export");
  await writeFile(
    path("export"),
    `${stdout}{"uuid":"7b0e4f0e-55a6-4b8c-9d0a-0c5a9be0a001","attributes":{"title":"new"}}\n`,
  );
  const { uuid } = JSON.parse(stdout.split("\n")[0] ?? "") as { uuid: string };
  await node.run("entry", "delete", uuid);
  for (let time = 0; time < 2; time += 1) {
    const { exitCode, stderr } = await node.run("import", "export", "--replace");
    expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
    expect((await node.run("export")).stdout).toContain(uuid);
    expect(await titles()).toEqual(["a", "new", "ü"]);
  }
});

it("importing an exported CSV file reverts later changes with --replace, but an edited file applies only its edits", async () => {
  const { uuid } = JSON.parse((await node.run("entry", "put", '{"title":"a","town":"Bern"}')).stdout) as {
    uuid: string;
  };
  await writeFile(path("table.csv"), (await node.run("export", "--csv")).stdout);
  await node.run("entry", "patch", uuid, '{"town":"Zug"}');
  expect((await node.run("import", "table.csv", "--replace")).stderr).toContain("0 created, 1 updated");
  expect((await node.run("export")).stdout).toContain('"town":"Bern"');
  await node.run("entry", "patch", uuid, '{"town":"Zug"}');
  await writeFile(path("table.csv"), (await readFile(path("table.csv"), "utf8")).replace(/,a,/, ",b,"));
  expect(await node.run("import", "table.csv")).toMatchObject({ exitCode: 0 });
  expect((await node.run("export")).stdout).toContain('{"title":"b","town":"Zug"}');
});

describe("restore input formats", () => {
  it.each([
    ["from a gzip file", '"$0" "$1" restore backup.gz'],
    ["from a pipe", 'cat backup | "$0" "$1" restore /dev/stdin'],
    ["from gzip data on stdin", 'cat backup.gz | "$0" "$1" restore -'],
  ])("restores a backup %s", async (_, script) => {
    await node.runWith(LINES, "import", "-");
    await node.run("backup", "backup");
    await writeFile(path("backup.gz"), gzipSync(await readFile(path("backup"))));
    await node.runWith('{"attributes":{"title":"later"}}\n', "import", "-", "--no-key");
    await shell(script);
    expect(await titles()).toEqual(["a", "ü"]);
    expect((await readdir(path("data"))).filter((name) => name.startsWith(".restore"))).toEqual([]);
  });
});
