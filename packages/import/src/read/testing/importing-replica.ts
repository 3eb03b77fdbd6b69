import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { attributesToJson } from "@concordat/json";
import { type Kinds, openReplica, type Replica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { onTestFinished } from "vitest";
import { type FileImportOptions, importFile } from "../import-file.js";

/** Opens a replica for the current test, with functions that import a string and summarize the entries. */
export const openImporting = async (kinds?: Kinds, storage = memoryStorage()) => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
  const replica = (await openReplica({ storage, kinds })) as unknown as Replica;
  onTestFinished(async () => {
    await replica.close();
    await rm(directory, { recursive: true });
  });
  const load = async (text: string | Uint8Array, options: FileImportOptions, name = `${options.kind}.csv`) => {
    const file = join(directory, name);
    await writeFile(file, text);
    return importFile(replica, file, options);
  };
  /** Maps the ID of each entry that has a reference to an attribute of its target. */
  const links = async (name = "id") => {
    const entries = new Map<unknown, Readonly<Record<string, unknown>>>();
    for await (const { uuid, attributes } of replica.entries()) entries.set(uuid, attributes);
    const referring = [...entries.values()].filter(({ to }) => to !== undefined);
    return Object.fromEntries(referring.map(({ id, to }) => [id, entries.get(to)?.[name] ?? "dangling"]));
  };
  /** Returns a sorted line of values for each entry that has the first attribute. */
  const values = async (first: string, ...more: readonly string[]): Promise<string[]> => {
    const lines: string[] = [];
    for await (const entry of replica.entries()) {
      const attributes = attributesToJson(entry.attributes);
      if (first in attributes) lines.push([first, ...more].map((name) => attributes[name]).join(" "));
    }
    return lines.sort();
  };
  return { replica, load, links, values };
};
