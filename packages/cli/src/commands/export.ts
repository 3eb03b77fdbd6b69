import type { Command } from "@commander-js/extra-typings";
import { filterCondition } from "@concordat/http-api/filter";
import type { StatusJson } from "@concordat/http-api/json";
import { entryLines, filterParameter } from "@concordat/http-api/json";
import { tableOf } from "@concordat/import";
import { untypedAttributes } from "@concordat/import/internal";
import type { Replica } from "@concordat/replica";
import { CommandError, codeOf, EXIT_CODE } from "@concordat/system";
import { statInput } from "@concordat/system/internal";
import { interruptible } from "../terminal/interruptible.js";
import { reportProgress } from "../terminal/progress.js";
import type { Terminal } from "../terminal/terminal.js";
import { usageError } from "../terminal/usage-error.js";
import {
  type CommandContext,
  declareRootNeeds,
  defineCommand,
  withDaemonOr,
  withStoppedReplica,
} from "./command-context.js";
import { watchRepeatedOptions } from "./repeated-options.js";
import { fetchUntypedAttributes, untypedLines } from "./untyped-lines.js";

export const addExport = (program: Command): void => {
  const command = program
    .command("export")
    .description(
      "Print all entries as NDJSON that `concordat import` can read. Works whether the node is running or stopped.",
    )
    .option("--filter <filter>", "Export only matching entries. The syntax is the same as for `concordat entry list`.")
    .option("--csv", "Print CSV for a spreadsheet. `concordat import` can read this format too.")
    .option("--parquet <kind>", "Print the entries of one kind as Parquet, with the same columns as the archive.")
    .option(
      "--salvage",
      "Export the entries that are still readable in a damaged database. The export may be incomplete. It is read from a temporary copy, and the database is not changed.",
    )
    .option(
      "--merge <backups...>",
      "With --salvage, also merge the entries in these unencrypted backups of other nodes, as replication would.",
    )
    .option("--unsent", "Export only the entries with writes that no other full node has. The node must be stopped.")
    .addOption(
      program
        .createOption("--decimal <sign>", "The decimal separator for --csv. Use comma for locales that write 1,5.")
        .choices(["comma", "point"])
        .default("point"),
    );
  const example = `concordat export > entries.ndjson\nconcordat export --csv > entries.csv\nconcordat export --parquet order > orders.parquet`;
  const warnIfRepeated = watchRepeatedOptions(command);
  declareRootNeeds(command, ({ merge }) => ({ inputs: merge }));
  defineCommand(command, example, async (context, { filter, csv, decimal, merge, parquet, salvage, unsent }) => {
    warnIfRepeated(context.terminal);
    if (merge && !salvage) throw usageError("--merge requires --salvage.");
    if (unsent && (salvage || parquet !== undefined))
      throw usageError("--unsent cannot be combined with --salvage or --parquet.");
    for (const file of merge ?? [])
      if ((await statInput(file).catch(codeOf)) === "ENOENT") throw usageError(`The backup ${file} does not exist.`);
    if (parquet !== undefined && csv) throw usageError("--parquet and --csv cannot be combined. Choose one format.");
    if (parquet !== undefined && process.stdout.isTTY)
      throw usageError("Parquet is a binary format. Redirect the output to a file.");
    const formed = (lines: () => AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> =>
      csv ? tableOf(lines, decimal) : lines();
    const parsed = filter === undefined ? undefined : usableFilter(filter);
    const printFrom = async (replica: Replica, signal: AbortSignal): Promise<void> => {
      if (parquet === undefined) {
        const { internalsOf } = await import("@concordat/replica/internal");
        const uuids = unsent && (await internalsOf(replica).listUnsent());
        const chunks = formed(async function* () {
          yield* await entryLines(replica, parsed, uuids);
        });
        return print(context.terminal, chunks, replica.status().totals.liveEntries, signal);
      }
      for (const line of untypedLines(await untypedAttributes(replica, [parquet]))) context.terminal.say(line);
      const { parquetExport } = await import("@concordat/archive");
      return writeAll(context.terminal, parquetExport(replica, parquet, parsed && filterCondition(parsed)), signal);
    };
    if (salvage) {
      await interruptible((signal) => withSalvagedReplica(context, merge, (replica) => printFrom(replica, signal)));
      context.terminal.say(INCOMPLETE);
      return EXIT_CODE.ok;
    }
    await interruptible((signal) =>
      withDaemonOr(
        context,
        async (daemon) => {
          if (unsent) {
            // This request fails if no daemon is running.
            await daemon.json({ method: "GET", path: "/v1/status" });
            throw new CommandError("--unsent cannot export from a running node.", {
              code: "refused",
              remedy: "Stop the node first.",
            });
          }
          if (parquet !== undefined) {
            for (const line of untypedLines(await fetchUntypedAttributes(daemon, parquet))) context.terminal.say(line);
            const query = new URLSearchParams({ kind: parquet, ...(filter !== undefined && { filter }) });
            const chunks = daemon.bytes({ method: "GET", path: `/v1/admin/export/parquet?${query}`, signal });
            return writeAll(context.terminal, chunks, signal);
          }
          const { totals } = await daemon.json<StatusJson>({ method: "GET", path: "/v1/status" });
          const query = filter === undefined ? "" : `?filter=${encodeURIComponent(filter)}`;
          const lines = () => daemon.bytes({ method: "GET", path: `/v1/admin/export${query}`, signal });
          return print(context.terminal, formed(lines), filter === undefined ? totals.liveEntries : undefined, signal);
        },
        () => withStoppedReplica(context, (replica) => printFrom(replica, signal)),
      ),
    );
    return EXIT_CODE.ok;
  });
};

const INCOMPLETE =
  "warning: Treat this export as incomplete. Unreadable entries are missing, and others may be outdated or may have been deleted.";

const withSalvagedReplica = async (
  context: CommandContext,
  backupFiles: readonly string[] | undefined,
  work: (replica: Replica) => Promise<void>,
): Promise<void> => {
  const status = await withDaemonOr<StatusJson | undefined>(
    context,
    (daemon) => daemon.json({ method: "GET", path: "/v1/status" }),
    async () => undefined,
  );
  if (status && !status.conditions?.some(({ code }) => code === "database-damaged"))
    throw new CommandError("The node is running, and has found no damage.", {
      code: "refused",
      remedy: "Export without --salvage, or stop the node first.",
    });
  const { openSalvagedReplica } = await import("@concordat/daemon/stopped");
  const replica = await openSalvagedReplica(await context.loadConfig(), status !== undefined, backupFiles);
  await work(replica).finally(() => replica.close());
};

const print = async (
  terminal: Terminal,
  chunks: AsyncIterable<Uint8Array>,
  entriesTotal: number | undefined,
  signal: AbortSignal,
): Promise<void> => {
  const progress = reportProgress(terminal, "Exporting");
  let entries = 0;
  let bytes = 0;
  await writeAll(terminal, chunks, signal, (chunk) => {
    entries += newlinesIn(chunk);
    bytes += chunk.length;
    progress.update({ entries, entriesTotal, bytes });
  }).finally(() => progress.finish());
};

const writeAll = async (
  terminal: Terminal,
  chunks: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
  onWritten?: (chunk: Uint8Array) => void,
): Promise<void> => {
  try {
    for await (const chunk of chunks) {
      if (signal.aborted) break;
      await terminal.write(chunk);
      onWritten?.(chunk);
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  if (signal.aborted) throw new CommandError("Cancelled. The output is incomplete.", { code: "cancelled" });
};

const newlinesIn = (chunk: Uint8Array): number => {
  let count = 0;
  for (let at = chunk.indexOf(0x0a); at >= 0; at = chunk.indexOf(0x0a, at + 1)) count += 1;
  return count;
};

const usableFilter = (text: string) => {
  try {
    return filterParameter(text);
  } catch (cause) {
    const message = cause instanceof Error ? cause.message : String(cause);
    throw new CommandError(message, { exitCode: EXIT_CODE.usage, code: "invalid_filter", cause });
  }
};
