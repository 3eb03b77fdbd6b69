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
    const job = { label: "Compacting", path: "/v1/admin/compact", cancelled: "Cancelled. Nothing was changed." };
    const outcome = await runJob<Outcome>(context, job, (control) =>
      withStoppedReplica(context, async (replica) => {
        const { compactStopped } = await import("@concordat/daemon/stopped");
        const { backup, dbPath } = await context.loadConfig();
        return compactStopped(replica, dbPath, control, backup?.directory);
      }),
    );
    const compacted = done(outcome);
    const { bytes, entries, left, unreadable } = compacted;
    return {
      json: [compacted],
      says: [
        `Compacted ${formatEntries(entries)} (${formatBytes(bytes)}). No purged data remains in the database.`,
        ...left.map(({ path, is }) => `${path} ${is}`),
        ...unreadable.map(
          (name) => `Database ${name} was kept because it cannot be read, so its contents are unknown.`,
        ),
      ],
    };
  });
};
