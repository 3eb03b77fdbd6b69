import type { Command } from "@commander-js/extra-typings";
import type { NodeStatus } from "@concordat/daemon";
import { defineCommand } from "./command-context.js";

export const addEnableCompactCounters = (program: Command): void => {
  const command = program
    .command("enable-compact-counters")
    .description(
      "Store each client's total as one row of a counter, so that the counter no longer grows with each reboot. The setting applies to the whole cluster, and cannot be undone. Version 1.1 and earlier can then neither replicate with the cluster, nor open its databases and backups. Clients need no upgrade.",
    )
    .option("--force", "Enable them even if a known node runs an older version, or a partner has not connected yet.");
  defineCommand(command, "concordat enable-compact-counters", async ({ withDaemon }, { force = false }) => {
    const answer = await withDaemon((daemon) =>
      daemon.json<Pick<NodeStatus, "compactCounters">>({
        method: "POST",
        path: "/v1/admin/compact-counters",
        body: { force },
      }),
    );
    return {
      json: [answer],
      says: [
        "Compact counters are enabled for the whole cluster.",
        "Make a new backup now with `concordat backup`. If you restore an earlier backup, run this command again.",
      ],
    };
  });
};
