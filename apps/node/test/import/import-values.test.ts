import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import type { CommandResult } from "../testing/command.js";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";

let node: TestNode;

beforeAll(async () => {
  node = await createNode();
  await node.start();
});

const importing = async (text: string): Promise<CommandResult> => {
  await writeFile(join(node.directory, "typed.ndjson"), text);
  return node.run("import", "--restart", "typed.ndjson");
};

const attributesOf = async (name: string): Promise<unknown> => {
  const { stdout } = await node.run("entry", "list", "--json", "--filter", `name eq "${name}"`);
  return (JSON.parse(stdout) as { attributes: unknown }).attributes;
};

describe("import preserves values as written", () => {
  it.each([
    ["1895131128281567233", { $integer: "1895131128281567233" }],
    ["-9223372036854775808", { $integer: "-9223372036854775808" }],
    ["1.7e18", { $double: "1700000000000000000" }],
    ["1e20", { $double: "100000000000000000000" }],
  ])("imports the number %s without losing precision", async (literal, value) => {
    expect(await importing(`{"attributes":{"name":"import ${literal}","value":${literal}}}\n`)).toMatchObject({
      exitCode: 0,
    });
    expect(await attributesOf(`import ${literal}`)).toEqual({ name: `import ${literal}`, value });
    expect(await node.run("entry", "put", `{"name":"put ${literal}","value":${literal}}`)).toMatchObject({
      exitCode: 0,
    });
    expect(await attributesOf(`put ${literal}`)).toEqual({ name: `put ${literal}`, value });
  });

  it("creates no attribute for a null value, but keeps a null inside a value", async () => {
    const line = '{"uuid":null,"attributes":{"name":"empty","city":null,"home":{"street":null}}}\n';
    expect(await importing(line)).toMatchObject({ exitCode: 0 });
    expect(await attributesOf("empty")).toEqual({ name: "empty", home: { street: { $object: null } } });
  });

  it("accepts an uppercase UUID in braces, and rejects a later line with the same UUID", async () => {
    const uuid = "7b0e4f0e-55a6-4b8c-9d0a-0c5a9be0a001";
    const lines = [uuid, `{${uuid.toUpperCase()}}`].map(
      (typed) => `{"uuid":"${typed}","attributes":{"name":"same"}}\n`,
    );
    const { exitCode, stderr } = await importing(lines.join(""));
    expect({ exitCode, stderr }).toMatchObject({ exitCode: 1 });
    expect(stderr).toContain("line 2 has the same uuid as an earlier line");
  });
});

describe("import errors", () => {
  it.each([
    ["a truncated line", '{"attributes":{"city":"Os', "column 23: unterminated string"],
    ["an integer beyond 64 bits", '{"attributes":{"size":12345678901234567890123}}', "exceeds 64 bits"],
    ["an invalid tagged value", '{"attributes":{"size":{"$integer":"seven"}}}', "size/$integer: $integer must be"],
    ["an invalid UUID", '{"uuid":"7","attributes":{}}', 'has the invalid "uuid" "7"'],
    [
      "a line that is too long",
      `{"attributes":{"picture":"${"A".repeat(18 << 20)}"}}`,
      "exceeds the size limit for an entry",
    ],
  ])("reports the line number for %s", async (_, line, reason) => {
    const { exitCode, stderr } = await importing(`{"attributes":{"name":"before"}}\n${line}\n`);
    expect(exitCode).toBe(1);
    expect(stderr).toContain("typed.ndjson: line 2 ");
    expect(stderr).toContain(reason);
    expect(stderr).not.toMatch(/\(line 1|\/operations\//);
  });
});
