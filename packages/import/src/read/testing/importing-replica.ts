import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { resolve } from "node:path";
import { Readable } from "node:stream";
import { text as streamText } from "node:stream/consumers";
import { attributesToJson, entryToJson, type JsonObject } from "@concordat/json";
import { type Kinds, openReplica, type Replica, type ReplicaOptions, type StandardSchema } from "@concordat/replica";
import { internalsOf } from "@concordat/replica/internal";
import { memoryStorage } from "@concordat/storage";
import { onTestFinished } from "vitest";
import type { DecimalSign } from "../../cell/local-number.js";
import { textOf } from "../../write/print.js";
import { type FileImportOptions, importFile } from "../import-file.js";
import { tableOf } from "../write-table.js";

interface Settings extends Pick<ReplicaOptions, "clock" | "onDiscard"> {
  /**
   * Whether the kinds reject undeclared attributes. By default, a test declares only the attributes that matter to it.
   */
  readonly strict?: boolean;
  readonly history?: boolean;
}

const ignore = (): void => undefined;
const SILENT = { debug: ignore, info: ignore, warn: ignore, error: ignore };

/** Returns a validator that accepts the values for which `transform` returns a result. */
export const transforming = <T>(transform: (value: T) => unknown): StandardSchema => ({
  "~standard": {
    version: 1,
    vendor: "test",
    validate: (given) => {
      const value = transform(given as T);
      return value === undefined ? { issues: [{ message: "is invalid" }] } : { value };
    },
  },
});

/** Removes the marks of an application from the shared schema, as if an operator had declared the kinds. */
export const openKinds = (replica: Replica): Promise<void> => {
  const { database } = internalsOf(replica).queries;
  const rules = Object.entries(database.rules).map(([name, [at, server, { closed: _, ...own }, ...rest]]) => [
    name,
    [at, server, own, ...rest],
  ]);
  return database.keepRules(Object.fromEntries(rules));
};

/** Opens a replica for the current test, with functions that import a string and summarize the entries. */
export const openImporting = async (kinds?: Kinds, storage = memoryStorage(), settings: Settings = {}) => {
  const directory = await mkdtemp(resolve(tmpdir(), "concordat-test-"));
  const replica = (await openReplica({ storage, kinds, log: SILENT, ...settings })) as unknown as Replica;
  if (kinds) await openKinds(replica);
  onTestFinished(async () => {
    await replica.close();
    await rm(directory, { recursive: true });
  });
  const load = async (text: string | Uint8Array, options: FileImportOptions, name = `${options.kind}.csv`) => {
    const file = resolve(directory, name);
    await writeFile(file, text);
    return importFile(replica, file, options);
  };
  /** Stores the previous edition of a file, and returns its path. */
  const edition = async (text: string): Promise<string> => {
    const file = resolve(directory, "previous-edition");
    await writeFile(file, text);
    return file;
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
  /** Returns the attributes of all entries, in an order that depends only on the attributes. */
  const content = async (): Promise<JsonObject[]> =>
    (await replica.list()).entries
      .map(({ attributes }) => attributesToJson(attributes))
      .sort((one, other) => textOf(one).localeCompare(textOf(other)));
  const exported = async (format: "CSV" | "NDJSON", decimal: DecimalSign = "point"): Promise<string> => {
    const lines = (await replica.list()).entries.map((entry) => `${JSON.stringify(entryToJson(entry))}\n`).join("");
    return format === "CSV" ? streamText(tableOf(() => Readable.from([Buffer.from(lines)]), decimal)) : lines;
  };
  return { directory, replica, load, edition, links, values, content, exported };
};
