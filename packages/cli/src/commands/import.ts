import type { Command } from "@commander-js/extra-typings";
import { openImport } from "@concordat/import";
import type { ImportSummary, UndoAnswer } from "@concordat/import/write";
import { CommandError, formatCount, formatEntries } from "@concordat/system";
import { InvalidArgumentError } from "commander";
import { planLines } from "../import/report.js";
import type { Answer } from "../terminal/answer.js";
import { confirm } from "../terminal/confirm.js";
import { sampleLines } from "../terminal/sample-lines.js";
import { type CommandContext, defineCommand } from "./command-context.js";
import { type Choices, FileImport, importsOf, nameOfImport, undoCommand } from "./file-import.js";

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
    .option(
      "--key <column>",
      "for lists: a row changes the entry that has its value in this column; the next such list needs no --key",
    )
    .option("--no-key", "for lists: a row that equals no entry is a new one")
    .option("--restart", "for lists: as --no-key, and add the rows that other files have brought once more")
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
  // Without a file argument, --undo applies to the last import.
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

const importFile = async (context: CommandContext, options: Choices, file: string): Promise<Answer> =>
  context
    .withDaemon(async (daemon) => (await FileImport.open(daemon, context.terminal, options, file)).run())
    .catch(async (error: unknown) => {
      if (!options.dryRun || Object(error).code !== "daemon_not_running") throw error;
      const opened = await openImport(file, options, (await context.loadConfig()).attributes);
      return { json: [opened.plan], says: planLines(file, opened) };
    });

const undo = async (
  { terminal, withDaemon }: CommandContext,
  { yes }: Choices,
  file: string | undefined,
): Promise<Answer> =>
  withDaemon(async (daemon) => {
    const imports = await importsOf(daemon);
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
          : [
              `concordat: in ${formatEntries(left)}, what was changed since stays, or what the rules do not let back:`,
              ...sampleLines(left, examples),
            ],
    };
  });
