import type { Command } from "@commander-js/extra-typings";
import type { CompactLine } from "@concordat/daemon";
import { formatBytes, formatEntries } from "@concordat/system";
import { defineCommand, withStoppedReplica } from "./command-context.js";
import { done, runJob } from "./run-job.js";

type Outcome = Exclude<CompactLine, { kind: "progress" }>;

export const addCompact = (program: Command): void => {
  const command = program
    .command("compact")
    .description(
      "Rewrite the database to free disk space and erase deleted entries from its files. Works whether the node is running or stopped.",
    );
  defineCommand(command, "concordat compact -c server.toml", async (context) => {
    const job = { label: "compacting", path: "/v1/admin/compact", cancelled: "cancelled: nothing changed" };
    const outcome = await runJob<Outcome>(context, job, (control) =>
      withStoppedReplica(context, async (replica) => {
        const { compactStopped } = await import("@concordat/daemon/stopped");
        const { backup, dbPath } = await context.loadConfig();
        return compactStopped(replica, dbPath, control, backup?.directory);
      }),
    );
    const compacted = done(outcome);
    const { bytes, discardedFiles, entries, left, unreadable } = compacted;
    // Older daemons report only `discardedFiles`.
    const places =
      left ?? discardedFiles.map(({ path }) => ({ path, is: "still has entries that nobody has deleted" }));
    return {
      json: [compacted],
      says: [
        `compacted: ${formatEntries(entries)} (${formatBytes(bytes)}), and nothing of what was purged`,
        ...places.map(({ path, is }) => `${path} ${is}`),
        ...unreadable.map((name) => `database ${name} stays, since it does not read: nobody knows what is in it`),
      ],
    };
  });
};
