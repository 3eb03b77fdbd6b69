import type { Command } from "@commander-js/extra-typings";
import { defineCommand } from "./command-context.js";

export const addAcknowledgeLoss = (program: Command): void => {
  const command = program
    .command("acknowledge-loss")
    .description(
      "Clear the condition writes-lost on every node. Run this on a full node, even if a site lost the writes. With the ID of unreadable entries, allow backups without those entries.",
    )
    .argument("<ids...>", "The IDs of the losses, as `concordat doctor` prints them.");
  defineCommand(command, "concordat acknowledge-loss 3fa9c2d1", async ({ withDaemon }, _options, ids) => {
    const answer = await withDaemon((daemon) =>
      daemon.json<{ acknowledged: readonly string[] }>({
        method: "POST",
        path: "/v1/admin/acknowledge-loss",
        body: { ids },
      }),
    );
    return {
      json: [answer],
      says: [`Acknowledged ${ids.join(", ")}. The other nodes clear the condition the next time they pull changes.`],
    };
  });
};
