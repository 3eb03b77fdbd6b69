import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { EntryJson } from "@concordat/http-api/json";
import { beforeAll, describe, expect, it } from "vitest";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";

/** A node shared by the tests that do not depend on which entries exist. */
let node: TestNode;

beforeAll(async () => {
  node = await startedNode();
});

const startedNode = async (): Promise<TestNode> => {
  const node = await createNode();
  await node.start();
  return node;
};

describe("concordat entry", () => {
  it("creates, shows, replaces, patches, lists and deletes entries", async () => {
    const { exitCode, stdout } = await node.run("entry", "put", '{"title": "hello", "draft": true}');
    expect(exitCode).toBe(0);
    const { uuid } = JSON.parse(stdout) as EntryJson;

    const patched = await node.json<EntryJson>("entry", "patch", uuid, '{"title": "hello, world", "draft": null}');
    expect(patched.attributes).toEqual({ title: "hello, world" });
    expect(await node.json("entry", "get", uuid)).toEqual(patched);

    const replaced = await node.json<EntryJson>("entry", "put", uuid, '{"name": "other"}');
    expect(replaced.attributes).toEqual({ name: "other" });
    const listed = await node.run("entry", "list", "--filter", 'name eq "other"');
    expect(listed.stdout).toBe(`${uuid}  {"name":"other"}\n`);

    expect(await node.run("entry", "delete", uuid)).toMatchObject({
      exitCode: 0,
      stdout: "",
      stderr: `Deleted ${uuid}\n`,
    });
    const gone = await node.run("entry", "get", uuid);
    expect(gone).toMatchObject({ exitCode: 1, stdout: "" });
    expect(gone.stderr).toContain("The entry was deleted");
  });

  it("reads attributes from stdin, including the output of entry get", async () => {
    const { stdout } = await node.runWith('{"title": "piped"}', "entry", "put", "--json");
    const entry = JSON.parse(stdout) as EntryJson;
    const again = await node.runWith(stdout, "entry", "put", entry.uuid, "-", "--json");
    expect(JSON.parse(again.stdout).attributes).toEqual({ title: "piped" });
    const edited = await node.runWith(stdout.replace("piped", "edited"), "entry", "put", "--json");
    expect(JSON.parse(edited.stdout)).toMatchObject({ uuid: entry.uuid, attributes: { title: "edited" } });
    // The UUID and the attributes are accepted in either order.
    const swapped = await node.run("entry", "put", '{"title": "new"}', entry.uuid, "--json");
    expect(JSON.parse(swapped.stdout)).toMatchObject({ uuid: entry.uuid, attributes: { title: "new" } });
  });

  it("lists entries with pagination and with a filter", async () => {
    const node = await startedNode();
    for (const name of ["one", "two", "three"]) await node.put({ name });
    const { stdout, stderr } = await node.run("entry", "list", "--limit", "2", "--json");
    expect(stdout.trim().split("\n")).toHaveLength(2);
    const cursor = /--cursor (\S+)/.exec(stderr)?.[1] ?? "";
    expect((await node.run("entry", "list", "--cursor", cursor)).stdout.trim().split("\n")).toHaveLength(1);
    const filtered = await node.run("entry", "list", "--filter", 'name eq "two"', "--json");
    expect(JSON.parse(filtered.stdout).attributes).toEqual({ name: "two" });
  });

  it("lists, counts and totals the entries of a kind, and explains the query plan", async () => {
    const node = await startedNode();
    await node.run("schema", "set", "order.shop", "type=string");
    await node.run("schema", "set", "order.issued", "type=string", "format=day");
    await node.put({ kind: "refund", shop: "north", issued: "2026-02-01", cents: 1 });
    await node.put({ kind: "order", shop: "north", issued: "2026-01-31", cents: 20 });
    await node.put({ kind: "order", shop: "north", issued: "2026-02-01", cents: 300 });
    const orders = (command: string, ...options: string[]) => node.run("entry", command, "--kind", "order", ...options);

    const listed = await orders("list", "--order-by", "shop,-@createdAt", "--limit", "1", "--total", "--json");
    expect(JSON.parse(listed.stdout).attributes.cents).toBe(300);
    expect(listed.stderr).toContain("Total: 2");
    const plan = await orders("list", "--filter", 'shop eq "north"', "--explain");
    expect(plan.stdout).toContain("concordat schema set order.shop index");
    const totals = await orders("totals", "--of", "cents", "--by", "shop", "issued", "--per", "month");
    expect(totals.stdout.split("\n").map((line) => line.split(/ +/).join())).toEqual([
      "shop,issued,COUNT,SUM,MIN,MAX",
      "north,2026-01,1,20,20,20",
      "north,2026-02,1,300,300,300",
      "",
    ]);
    expect(totals.stderr).toBe("");
    const misspelt = await orders("totals", "--of", "cent", "--by", "shop,issued");
    expect(misspelt.stderr).toContain('No matching entry has a value for "cent".');
    expect(misspelt.stderr).toContain('No matching entry has a value for "shop,issued".');
  });

  it("sorts entries by an ordered attribute", async () => {
    const node = await createNode();
    await node.editConfig((text) => `${text}\n[attributes.size]\nordered = true\n`);
    await node.start();
    for (const size of [10, 9, 100, 1]) await node.put({ size });
    const sizes = async (...options: string[]): Promise<unknown[]> => {
      const { stdout } = await node.run("entry", "list", "--json", ...options);
      return stdout
        .trim()
        .split("\n")
        .map((line) => (JSON.parse(line) as EntryJson).attributes.size);
    };
    expect(await sizes("--sort", "size")).toEqual([1, 9, 10, 100]);
    expect(await sizes("--sort=-size", "--filter", "size lt 100", "--limit", "2")).toEqual([10, 9]);
    for (const name of ["b", "a"]) await node.put({ name, size: name.charCodeAt(0) });
    // The attribute "name" has no index. The entries without a name come last, in the order of their creation.
    expect(await sizes("--sort", "name")).toEqual([97, 98, 10, 9, 100, 1]);
    expect(await sizes("--sort", "name", "--missing", "omit")).toEqual([97, 98]);
  });

  it("exits with 2 if the attributes are not a JSON object", async () => {
    for (const attributes of ["{", "[1]", '{"a": 1, "a": 2}']) {
      expect(await node.run("entry", "put", attributes)).toMatchObject({ exitCode: 2, stdout: "" });
    }
  });

  it("exits with 1 and prints the daemon's error when a request is rejected", async () => {
    const { exitCode, stderr } = await node.run("entry", "get", "nonsense", "--json");
    expect(exitCode).toBe(1);
    expect(JSON.parse(stderr)).toMatchObject({ error: { code: "invalid_uuid" } });
  });
});

describe("concordat import and export", () => {
  const lines = (count: number): string[] =>
    Array.from({ length: count }, (_, index) => JSON.stringify({ attributes: { index, name: `entry ${index}` } }));

  it("export and import copy a whole database to another node", async () => {
    const [node, other] = await Promise.all([startedNode(), startedNode()]);
    await writeFile(join(node.directory, "data.ndjson"), `${lines(2_345).join("\n")}\n`);
    const imported = await node.run("import", "data.ndjson");
    expect(imported).toMatchObject({ exitCode: 0, stdout: "" });
    expect(imported.stderr).toMatch(
      /\nTo undo the import, run: concordat import --undo [\da-f]{8}\n2,345 created, 0 updated, 0 unchanged, 0 skipped\n$/,
    );

    const { stdout: exported } = await node.run("export");
    const uuids = exported
      .trim()
      .split("\n")
      .map((line) => (JSON.parse(line) as EntryJson).uuid);
    expect(uuids).toHaveLength(2_345);
    expect(uuids).toEqual([...uuids].sort());

    const copied = JSON.parse((await other.runWith(exported, "import", "-", "--json")).stdout);
    expect(copied).toMatchObject({ imported: 2_345, created: 2_345, changed: 0, same: 0, kept: 0, deleted: 0 });
    const withoutTimes = (text: string) => text.replaceAll(/,"(created|modified)At":"[^"]*"/g, "");
    expect(withoutTimes((await other.run("export")).stdout)).toBe(withoutTimes(exported));
    // Entries are matched by UUID, so importing them twice creates no duplicates.
    const again = await other.runWith(exported, "import", "-");
    expect(again.exitCode).toBe(0);
    expect(again.stderr).toContain("2,345 entries were already up to date");
    expect((await other.run("digest")).stdout).toContain("2,345 entries, 0 tombstones");
  });

  it("exports the entries that match a filter, even from a stopped node", async () => {
    const node = await startedNode();
    await node.put({ kind: "note", title: "one" });
    await node.put({ kind: "task", title: "two" });
    const titles = async (...args: string[]): Promise<string[]> => {
      const { exitCode, stdout } = await node.run("export", ...args);
      expect(exitCode).toBe(0);
      const lines = stdout.split("\n").slice(0, -1);
      return lines.map((line) => (JSON.parse(line) as { attributes: { title: string } }).attributes.title).sort();
    };
    expect(await titles("--filter", 'kind eq "note"')).toEqual(["one"]);
    const wrong = await node.run("export", "--filter", "kind is note");
    expect(wrong).toMatchObject({ exitCode: 2, stdout: "" });
    await node.stop();
    expect(await titles()).toEqual(["one", "two"]);
    expect(await titles("--filter", 'kind eq "task"')).toEqual(["two"]);
  });

  it("imports nothing from a file with an invalid line", async () => {
    const node = await startedNode();
    const text = [...lines(700), "{oops", ...lines(50)].join("\n");
    await writeFile(join(node.directory, "data.ndjson"), text);
    const { exitCode, stdout, stderr } = await node.run("import", "data.ndjson");
    expect({ exitCode, stdout }).toEqual({ exitCode: 1, stdout: "" });
    expect(stderr).toContain("data.ndjson: line 701 is not valid JSON at column 2");
    expect(stderr).toContain("Nothing was imported.");
    expect(await node.export()).toBe("");

    await writeFile(join(node.directory, "data.ndjson"), text.replace("{oops", '{"attributes": {"mended": true}}'));
    const mended = await node.run("import", "data.ndjson");
    expect(mended).toMatchObject({ exitCode: 0 });
    expect(mended.stderr).toContain("751 created, 0 updated, 0 unchanged, 0 skipped\n");
    expect((await node.run("digest")).stdout).toContain("751 entries");
    expect(await readdir(node.directory)).not.toContain("data.ndjson.import");
  });

  it("reports the line that the daemon rejected, and imports none of the earlier batches", async () => {
    const refused = JSON.stringify({ attributes: { "": "an attribute without a name" } });
    const node = await startedNode();
    const text = [...lines(600), refused, ...lines(10)].join("\n");
    const { exitCode, stderr } = await node.runWith(text, "import", "-");
    expect(exitCode).toBe(1);
    expect(stderr).toContain("-: line 601 was rejected: ");
    expect(stderr).toContain("Nothing was imported.");

    const mended = await node.runWith(text.replace('"":', '"title":'), "import", "-");
    expect(mended.exitCode).toBe(0);
    expect(mended.stderr).toContain("611 created, 0 updated, 0 unchanged, 0 skipped\n");
    expect((await node.run("digest")).stdout).toContain("611 entries");
  });

  it.each([
    ['{"attributes": {"a": 1}, "name": 2}', 'has the unknown property "name" next to "attributes"'],
    ['{"uuid": 7, "attributes": {}}', 'has a "uuid" that is not a string'],
    ["7", "is not a JSON object"],
    ['{"attributes": {"n": 99007199254740993000000}}', "line 1"],
  ])("import rejects the line %s", async (line, reason) => {
    const { exitCode, stderr } = await node.runWith(line, "import", "-");
    expect(exitCode).toBe(1);
    expect(stderr).toContain(`-: line 1 `);
    expect(stderr).toContain(reason);
  });

  it("rejects invalid UTF-8 instead of replacing it", async () => {
    const bytes = Buffer.concat([Buffer.from('{"attributes": {"a": "'), Buffer.from([0xff]), Buffer.from('"}}\n')]);
    const { exitCode, stderr } = await node.runWith(bytes, "import", "-");
    expect(exitCode).toBe(1);
    expect(stderr).toContain("-: the input is not UTF-8 text");
  });

  it("exits with 2 if the file to import does not exist", async () => {
    expect(await node.run("import", "absent.ndjson")).toMatchObject({
      exitCode: 2,
      stderr: "concordat: Cannot read absent.ndjson: no such file or directory (ENOENT).\n",
    });
  });
});

describe("concordat verify", () => {
  it("checks the database of a running and of a stopped node", async () => {
    const node = await startedNode();
    await node.put({ name: "one" });
    const sha256 = await node.digest();
    expect(await node.json("verify")).toEqual({ entriesChecked: 1, problems: [], sha256 });
    await node.stop();
    expect(await node.run("verify")).toMatchObject({
      exitCode: 0,
      stdout: "The database is intact. Checked 1 entry.\n",
    });
    expect(await node.json("verify")).toEqual({ entriesChecked: 1, problems: [], sha256 });
  });

  it("verify does not create a database if none exists", async () => {
    const fresh = await createNode();
    const { exitCode, stderr } = await fresh.run("verify");
    expect(exitCode).toBe(1);
    expect(stderr).toContain("There is no database in");
    expect((await fresh.run("verify")).exitCode).toBe(1);
  });
});
