import { rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { EntryJson, JsonObject } from "@concordat/http-api/json";
import { expect } from "vitest";
import type { CommandResult } from "./command.js";
import type { TestNode } from "./node.js";
import { createNode } from "./nodes.js";

/** A running node with helper methods for import tests. */
export class ImportingNode {
  constructor(readonly node: TestNode) {}

  /** Starts a node with the given schema rules, each in the syntax of `concordat schema set`. */
  static async start(...rules: readonly string[]): Promise<ImportingNode> {
    const node = await createNode();
    await node.start();
    for (const rule of rules)
      expect(await node.run("schema", "set", ...rule.split(" "))).toMatchObject({ exitCode: 0 });
    return new ImportingNode(node);
  }

  async tryImport(content: string | Uint8Array, ...options: readonly string[]): Promise<CommandResult> {
    await writeFile(join(this.node.directory, "file"), content);
    return this.node.run("import", ...options, "file");
  }

  /** Imports the content, expects success, and returns stderr. */
  async import(content: string | Uint8Array, ...options: readonly string[]): Promise<string> {
    const { exitCode, stderr } = await this.tryImport(content, ...options);
    expect(exitCode, stderr).toBe(0);
    return stderr;
  }

  /** Like `import`, but passes the content of the last import as `--previous`. */
  async importEdition(content: string, ...options: readonly string[]): Promise<string> {
    await rename(join(this.node.directory, "file"), join(this.node.directory, "previous"));
    return this.import(content, "--previous", "previous", ...options);
  }

  /** Imports the content from a file with the given name, and returns the command's result. */
  async importAs(name: string, content: string, ...options: readonly string[]): Promise<CommandResult> {
    await writeFile(join(this.node.directory, name), content);
    return this.node.run("import", ...options, name);
  }

  /** Expects the import to fail without writing anything, and returns stderr. */
  async refusal(content: string, ...options: readonly string[]): Promise<string> {
    const before = await this.node.export();
    const { exitCode, stderr } = await this.tryImport(content, ...options);
    expect(exitCode, stderr).not.toBe(0);
    expect(await this.node.export()).toBe(before);
    return stderr;
  }

  async undo(): Promise<string> {
    const { exitCode, stderr } = await this.node.run("import", "--undo");
    expect(exitCode, stderr).toBe(0);
    return stderr;
  }

  async table(): Promise<string> {
    return (await this.node.run("export", "--csv")).stdout;
  }

  /** Returns the attributes of all entries, sorted by name. */
  async content(): Promise<readonly JsonObject[]> {
    const all = (await this.#entries()).map(({ attributes }) => attributes);
    const rank = (one: JsonObject): string => `${one.name} ${JSON.stringify(one)}`;
    return all.sort((one, other) => (rank(one) < rank(other) ? -1 : 1));
  }

  async uuidOf(name: string): Promise<string> {
    return (await this.#entries()).find(({ attributes }) => attributes.name === name)?.uuid ?? "";
  }

  async #entries(): Promise<EntryJson[]> {
    return (await this.node.export()).split("\n").flatMap((line) => (line ? JSON.parse(line) : []));
  }
}
