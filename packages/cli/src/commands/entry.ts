import type { Command } from "@commander-js/extra-typings";
import {
  ENTRY_MEMBERS,
  type EntryJson,
  isJsonObject,
  JsonError,
  type JsonObject,
  type PastEntryJson,
  parseTypedJson,
} from "@concordat/http-api/json";
import type { DaemonClient, DaemonRequest } from "../client/daemon-client.js";
import { readText } from "../client/typed-text.js";
import type { Answer } from "../terminal/answer.js";
import { TIME_HELP, typedTime } from "../terminal/typed-time.js";
import { usageError } from "../terminal/usage-error.js";
import { type CommandContext, defineCommand } from "./command-context.js";
import { addList } from "./entry-list.js";
import { addTotals } from "./entry-totals.js";
import { exampleHelp } from "./example-help.js";
import { statusWithHistory } from "./history-filter.js";
import { readServerNames } from "./server-names.js";

export const addEntry = (program: Command): void => {
  const entry = program
    .command("entry")
    .description("Read and write entries.")
    .addHelpText("after", exampleHelp(`concordat entry put '{"title": "hello"}'\nconcordat entry list`));
  addGet(entry);
  addPut(entry);
  addPatch(entry);
  addDelete(entry);
  addList(entry);
  addTotals(entry);
};

const addGet = (entry: Command): void => {
  const command = entry
    .command("get")
    .description("Print an entry, including when and on which node each value was written.")
    .argument("<uuid>")
    .option("--at <time>", `Print the entry as of an earlier time, even if it has been deleted since. ${TIME_HELP}`);
  const example = `concordat entry get ${EXAMPLE_UUID}\nconcordat entry get ${EXAMPLE_UUID} --at 10:00`;
  defineCommand(command, example, ({ terminal, withDaemon }, options, uuid) =>
    withDaemon(async (daemon) => {
      if (options.at !== undefined) return pastEntryAnswer(daemon, uuid, typedTime("--at", options.at, new Date()));
      const found = await daemon.json<EntryJson>({ method: "GET", path: pathOf(uuid) });
      // JSON output keeps the server UUIDs, because they never change, unlike node names.
      if (terminal.json) return entryAnswer(found);
      const names = await readServerNames(daemon);
      const written = Object.entries(found.written ?? {}).map(([name, { at, server }]) => [
        name,
        { at, on: names.get(server) ?? server },
      ]);
      return entryAnswer(found, { ...found, written: Object.fromEntries(written) });
    }),
  );
};

const pastEntryAnswer = async (daemon: DaemonClient, uuid: string, at: string): Promise<Answer> => {
  await statusWithHistory(daemon);
  const path = `/v1/history/entries/${encodeURIComponent(uuid)}?${new URLSearchParams({ at })}`;
  const entry = await daemon.json<PastEntryJson>({ method: "GET", path });
  return {
    json: [entry],
    lines: [JSON.stringify(entry, null, 2)],
    says: entry.isComplete
      ? []
      : ["A later change to this entry was not recorded, so some values may be missing or from a later time."],
  };
};

const addPut = (entry: Command): void => {
  const command = entry
    .command("put")
    .description("Create an entry, or replace all attributes of an existing entry.")
    .argument("[uuid]", "The entry to write. If omitted, a new entry is created.")
    .argument("[attributes]", "A JSON object. If omitted or -, it is read from stdin.");
  const example = `concordat entry put '{"title": "hello"}'\nconcordat entry put ${EXAMPLE_UUID} '{"title": "hello"}'`;
  defineCommand(command, example, async (context, _, first, second) => {
    const [named, argument] = isAttributes(first) ? [second, first] : [first, second];
    const { uuid, attributes } = await readEntry(argument);
    const path = named ?? uuid;
    const body = { attributes };
    return write(
      context,
      path === undefined ? { method: "POST", path: "/v1/entries", body } : { method: "PUT", path: pathOf(path), body },
    );
  });
};

const addPatch = (entry: Command): void => {
  const command = entry
    .command("patch")
    .description("Change some attributes with a JSON Merge Patch. A null value removes the attribute.")
    .argument("<uuid>")
    .argument("[attributes]", "A JSON object. If omitted or -, it is read from stdin.");
  const example = `concordat entry patch ${EXAMPLE_UUID} '{"title": "hi", "draft": null}'`;
  defineCommand(command, example, async (context, _, uuid, argument) =>
    write(context, { method: "PATCH", path: pathOf(uuid), body: { attributes: await readAttributes(argument) } }),
  );
};

const addDelete = (entry: Command): void => {
  const command = entry.command("delete").description("Delete an entry.").argument("<uuid>");
  defineCommand(command, `concordat entry delete ${EXAMPLE_UUID}`, async ({ withDaemon }, _, uuid) => {
    await withDaemon((daemon) => daemon.json({ method: "DELETE", path: pathOf(uuid) }));
    return { json: [{ deleted: uuid }], says: [`Deleted ${uuid}`] };
  });
};

const write = async ({ withDaemon }: CommandContext, request: DaemonRequest): Promise<Answer> => {
  const entry = await withDaemon((daemon) => daemon.json<EntryJson>(request));
  // The user has just made this write, so there is no need to show when and on which node it was made.
  const { written: _, ...shown } = entry;
  return entryAnswer(entry, shown);
};

const entryAnswer = (entry: EntryJson, shown: object = entry): Answer => ({
  json: [entry],
  lines: [JSON.stringify(shown, null, 2)],
});

const EXAMPLE_UUID = "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b";

const pathOf = (uuid: string): string => `/v1/entries/${encodeURIComponent(uuid)}`;

/**
 * Returns whether the argument holds attributes rather than a UUID. A missing argument means that the attributes come
 * from stdin.
 */
const isAttributes = (argument: string | undefined): boolean => argument === undefined || /^\s*[{[-]/.test(argument);

const readAttributes = async (argument?: string): Promise<JsonObject> => (await readEntry(argument)).attributes;

interface GivenEntry {
  readonly uuid?: string;
  readonly attributes: JsonObject;
}

/**
 * Reads attributes from the argument, or from stdin if the argument is missing or `-`. Also accepts a complete entry
 * object.
 */
const readEntry = async (argument = "-"): Promise<GivenEntry> => {
  if (argument === "-" && process.stdin.isTTY)
    throw usageError("No attributes were given. Pass a JSON object as an argument or on stdin.");
  const json = parsed(argument === "-" ? await readText("-") : argument);
  if (!isJsonObject(json)) throw usageError('The attributes must be a JSON object, such as {"title": "hello"}.');
  const { attributes = null, uuid } = json;
  const isWhole = isJsonObject(attributes) && Object.keys(json).every((key) => ENTRY_MEMBERS.includes(key));
  if (!isWhole) return { attributes: json };
  return typeof uuid === "string" ? { uuid, attributes } : { attributes };
};

const parsed = (text: string) => {
  try {
    return parseTypedJson(text);
  } catch (error) {
    if (!(error instanceof JsonError)) throw error;
    throw usageError(`The attributes are not valid JSON: ${error.message}`);
  }
};
