import { randomUUID } from "node:crypto";
import { rm } from "node:fs/promises";
import { resolve } from "node:path";
import type { Command } from "@commander-js/extra-typings";
import type { Uuid } from "@concordat/crdt";
import { CommandError, formatCount, formatEntries } from "@concordat/daemon/console";
import type { ImportRequest, ImportSummary, UndoAnswer } from "@concordat/http-api/imports";
import { commandText, run, type SchemaJson } from "@concordat/http-api/json";
import { InvalidArgumentError } from "commander";
import type { DaemonClient } from "../client/daemon-client.js";
import { type Comparison, compareFirst } from "../import/compare-first.js";
import { rulesOfAll } from "../import/import-options.js";
import { type OpenedImport, type OpenOptions, openImport } from "../import/open-import.js";
import { rowsOf } from "../import/plan.js";
import { doubtRefusal, expectOneList, importFailure } from "../import/refusals.js";
import { planLines, reportLines } from "../import/report.js";
import { typedUuid } from "../import/row.js";
import { readReleasedImport } from "../import/row-identity.js";
import { type SendOptions, type SentRows, sendRows } from "../import/send.js";
import { type Answer, tell } from "../terminal/answer.js";
import { confirm } from "../terminal/confirm.js";
import { interruptible } from "../terminal/interruptible.js";
import { reportProgress } from "../terminal/progress.js";
import { sampleLines } from "../terminal/sample-lines.js";
import type { Terminal } from "../terminal/terminal.js";
import { type CommandContext, defineCommand } from "./command-context.js";

interface Choices extends OpenOptions {
  readonly restart?: boolean | undefined;
  readonly uuid?: readonly string[] | undefined;
  readonly key?: string | undefined;
  readonly replace?: boolean | undefined;
  readonly yes?: boolean | undefined;
  readonly dryRun?: boolean | undefined;
}

export const addImport = (program: Command): void => {
  const file = program.createArgument("<file>", "JSON, a table (CSV) or LDIF, also packed by gzip; - reads stdin");
  const command = program
    .command("import")
    .description("write many entries from a file, after showing how it is read; may be run again, and taken back")
    .addArgument(file)
    .option("-y, --yes", "do not ask")
    .option("--dry-run", "show how the file is read, and write nothing")
    .addOption(
      program
        .createOption(
          "--undo",
          "take back the last import, the last one of this file, or the one with this number; later changes stay",
        )
        .conflicts(["dryRun", "restart", "uuid"]),
    )
    .option("--key <column>", "for lists: a row changes the entry that has its value in this column")
    .option("--restart", "for lists: add the rows that no entry equals, also beside similar ones")
    .option("--replace", "take what the file has, also where it was changed or deleted here since the last import")
    .option("--uuid <uuid>", "import only this entry; may be given several times", collected)
    .option("--bare", 'for JSON: each object holds only attributes, {"title": "hello"}')
    .option("--rows <member>", "for JSON: the rows are this list, such as data.users; data.users.doc takes doc of each")
    .option("--separator <sign>", "for tables: what separates the columns, such as ; or tab", knownSeparator)
    .option("--columns <names>", "for tables without names: those of all columns, with commas between them", listed)
    .addOption(
      program.createOption("--decimal <sign>", "for tables: the decimal sign of numbers").choices(["comma", "point"]),
    )
    .option(
      "--text <column>",
      "for tables: keep this column as it is written, even its numbers; may be given several times",
      collected,
    )
    .option("--encoding <name>", "of a text that is not UTF-8, such as windows-1252", knownEncoding);
  const example = "concordat import entries.ndjson\nconcordat import --undo entries.ndjson";
  // The last import needs no name.
  command.on("option:undo", () => file.argOptional());
  defineCommand(command, example, (context, options, name) =>
    options.undo ? undo(context, options, name) : importFile(context, options, name),
  );
};

const listed = (names: string): readonly string[] => names.split(",").map((name) => name.trim());

const collected = (uuid: string, before: readonly string[] = []): readonly string[] => [...before, uuid];

const SEPARATORS: Readonly<Record<string, string>> = {
  comma: ",",
  semicolon: ";",
  tab: "\t",
  "\\t": "\t",
  bar: "|",
  pipe: "|",
  colon: ":",
  space: " ",
};

const knownSeparator = (sign: string): string => {
  const separator = SEPARATORS[sign.toLowerCase()] ?? sign;
  if (/^$|[\p{L}\p{N}"\r\n]/u.test(separator))
    throw new InvalidArgumentError('write the sign itself, such as ";", or tab');
  return separator;
};

const knownEncoding = (name: string): string => {
  try {
    return new TextDecoder(name).encoding;
  } catch {
    throw new InvalidArgumentError("it is not known here: convert the file, as iconv does");
  }
};

/** The absolute path of a file, or `-`. */
const nameOfImport = (file: string): string => (file === "-" ? file : resolve(file));

/** read → plan → show → compare → ask → send → report */
const importFile = async (context: CommandContext, options: Choices, file: string): Promise<Answer> => {
  const { terminal } = context;
  const importInto = async (daemon: DaemonClient): Promise<Answer> => {
    const schema = await daemon.json<SchemaJson>({ method: "GET", path: "/v1/schema" });
    const { attributes } = schema;
    const post: SendOptions["post"] = (route, body) =>
      daemon.json({ method: "POST", path: `/v1/admin/imports/${route}`, body });
    const textsAmong = (names: readonly string[]): Promise<readonly string[]> => post("texts", names);
    await textsAmong([]).catch((cause: unknown) => {
      if (Object(cause).status !== 404) throw cause;
      const remedy = "restart it, so that it runs this one";
      throw new CommandError("the node runs an earlier version: nothing was imported", { remedy, cause });
    });
    const opened = await openImport(file, { ...options, textsAmong }, rulesOfAll(schema));
    await tell(terminal, { json: [], says: planLines(file, opened) });
    const id = randomUUID() as Uuid;
    const { totals } = await daemon.json<{ totals: Totals }>({ method: "GET", path: "/v1/status" });
    const isNew = totals.liveEntries + totals.tombstones === 0;
    const unique = Object.keys(attributes).filter((one) => attributes[one]?.unique);
    const released = file === "-" || options.restart ? undefined : await readReleasedImport(`${file}.import`);
    const only = options.uuid && new Set(options.uuid.map((text) => typedUuid(text) ?? text));
    const request = { id, file: nameOfImport(file), replaces: options.replace, key: options.key };
    const sending = { request, post, only, released };
    // In an empty database, only a file can contradict itself.
    const hasNames = unique.length > 0 || (opened.plan.kind === "table" && opened.plan.hasUuids);
    const isCompared = !released && (!isNew || hasNames);
    const mayFind = !options.restart && !only;
    const found = isCompared ? await compareFirst(opened, sending, mayFind ? unique : undefined) : undefined;
    if (found) expectOneList(file, opened.plan.kind === "table", found.sent, found.key);
    if (options.dryRun) return { json: [opened.plan], says: found ? reportLines(found.sent, found.key, true) : [] };
    const more = await decide({ daemon, terminal, options, file, found });
    const startedAtMs = performance.now();
    const isDone = found?.isNothing && !more.replaces;
    const sent = isDone
      ? found.sent
      : await send(terminal, file, opened, { ...sending, request: { ...request, ...more } });
    if (released) await rm(`${file}.import`, { force: true });
    const counts = { ...sent.counts, kept: sent.counts.kept + sent.counts.deleted };
    if (counts.created + counts.changed > 0) await post(`${id}/end`, undefined);
    for (const line of reportLines(sent, more.key)) terminal.say(`concordat: ${line}`);
    const named = new Set(options.uuid).size;
    if (sent.imported < named)
      throw new CommandError(`${file} has ${sent.imported} of the ${named} entries that --uuid names`);
    const seconds = ((performance.now() - startedAtMs) / 1_000).toFixed(1);
    const back = counts.created + counts.changed > 0 ? `; to take it back: ${undoCommand(id)}` : "";
    return {
      json: [{ imported: sent.imported, ...counts, id }],
      says: [`imported ${formatEntries(sent.imported)} in ${seconds} s${back}`],
    };
  };
  return context.withDaemon(importInto).catch(async (error: unknown) => {
    if (!options.dryRun || Object(error).code !== "daemon_not_running") throw error;
    const opened = await openImport(file, options, (await context.loadConfig()).attributes);
    return { json: [opened.plan], says: planLines(file, opened) };
  });
};

const UNEDITED = "Nothing in this export was edited";

interface Decision {
  readonly daemon: DaemonClient;
  readonly terminal: Terminal;
  readonly options: Choices;
  readonly file: string;
  readonly found: Comparison | undefined;
}

/** What is written, after a person was asked. @throws CommandError if that is nothing */
const decide = async ({ daemon, terminal, options, file, found }: Decision): Promise<Partial<ImportRequest>> => {
  const mayAsk = terminal.interactive && !options.yes;
  const { doubt, key = options.key, uneditedPrint: print } = found ?? {};
  if (print !== undefined && !options.replace) {
    if (mayAsk) return { print, replaces: await confirm(`${UNEDITED}. Put back what was changed here since?`) };
    const imports = await daemon.json<readonly ImportSummary[]>({ method: "GET", path: "/v1/admin/imports" });
    const isDone = imports.some((one) => one.print === print && one.undoneAt === undefined);
    if (isDone) terminal.say(`concordat: ${UNEDITED}, and it was put back before: --replace does so again`);
    return { print, replaces: !isDone };
  }
  if (doubt) {
    const words = `line ${formatCount(doubt.line)} has the ${doubt.key} of an entry, and another ${doubt.differs}`;
    if (!mayAsk) throw doubtRefusal(file, words, doubt.key);
    terminal.say(words);
  }
  const isMeant = doubt !== undefined && (await confirm(`Is a row the entry with its ${doubt.key}?`));
  if (!mayAsk || found?.isNothing) return { key };
  if (!doubt) for (const line of found ? reportLines(found.sent, found.key, true) : []) terminal.say(line);
  if (await confirm("Import it?")) return { key: isMeant ? doubt.key : key };
  throw new CommandError("nothing was imported", { code: "cancelled" });
};

interface Totals {
  readonly liveEntries: number;
  readonly tombstones: number;
}

const send = async (
  terminal: Terminal,
  file: string,
  opened: OpenedImport,
  options: SendOptions,
): Promise<SentRows> => {
  const progress = reportProgress(terminal, "importing");
  const onAnswer = ({ imported }: SentRows): void => progress.update({ entries: imported, ...opened.progress() });
  const rows = rowsOf(opened.text, opened.plan, options.released !== undefined);
  return interruptible(async (signal) => {
    const sent = await sendRows(rows, { ...options, onAnswer, signal });
    const failure = importFailure(file, sent, signal.aborted);
    if (failure) throw failure;
    return sent;
  }).finally(() => progress.finish());
};

const undo = async (
  { terminal, withDaemon }: CommandContext,
  { yes }: Choices,
  file: string | undefined,
): Promise<Answer> =>
  withDaemon(async (daemon) => {
    const imports = await daemon.json<readonly ImportSummary[]>({ method: "GET", path: "/v1/admin/imports" });
    const isMeant = (one: ImportSummary): boolean =>
      file === undefined || one.file === nameOfImport(file) || (/^[\da-f]{8}/.test(file) && one.id.startsWith(file));
    const found = imports.find((one) => isMeant(one) && one.undoneAt === undefined);
    if (found === undefined) {
      const before = imports.find(isMeant);
      const [other] = imports.filter(({ undoneAt }) => undoneAt === undefined);
      throw new CommandError(
        before
          ? `the last import${file ? ` of ${file}` : ""} was taken back at ${before.undoneAt}`
          : `there is no import${file ? ` of ${file}` : ""} to take back`,
        {
          code: "failed",
          ...(other && {
            remedy: `the last one is that of ${other.file}: ${undoCommand(other.id)}`,
          }),
        },
      );
    }
    if (
      terminal.interactive &&
      !yes &&
      !(await confirm(`Take back the import of ${found.file}, of ${found.startedAt}?`))
    ) {
      throw new CommandError("nothing was taken back", { code: "cancelled" });
    }
    const answer = await daemon.json<UndoAnswer>({ method: "POST", path: `/v1/admin/imports/${found.id}/undo` });
    const { removed, restored, left, examples } = answer;
    return {
      json: [answer],
      says: [
        `took back the import of ${found.file}: removed ${formatEntries(removed)}, put back values in ${formatCount(restored)}`,
      ],
      notes:
        left === 0
          ? []
          : [`concordat: in ${formatEntries(left)}, what was changed since stays:`, ...sampleLines(left, examples)],
    };
  });

const undoCommand = (id: Uuid): string => commandText(run("import", "--undo", id.slice(0, 8)));
