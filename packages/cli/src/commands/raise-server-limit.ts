import type { Command } from "@commander-js/extra-typings";
import type { ServerLimitAnswer } from "@concordat/daemon";
import { formatCount } from "@concordat/system";
import { defineCommand } from "./command-context.js";

export const addRaiseServerLimit = (program: Command): void => {
  const command = program
    .command("raise-server-limit")
    .description(
      "Let the version vector of the whole cluster grow to 10 million rows instead of 100,000, so that rollback protection lasts longer. The limit cannot be lowered again. Once the vector has more than 100,000 rows, you cannot downgrade, and version 0.5 and earlier cannot replicate with the cluster.",
    )
    .option(
      "--force",
      "Raise the limit even if a known node runs an older version, or a partner has not connected yet.",
    );
  defineCommand(command, "concordat raise-server-limit", async ({ withDaemon }, { force = false }) => {
    const answer = await withDaemon((daemon) =>
      daemon.json<ServerLimitAnswer>({ method: "POST", path: "/v1/admin/server-limit", body: { force } }),
    );
    const [servers, serversMax] = [answer.servers, answer.serversMax].map(formatCount);
    return {
      json: [answer],
      says: [`The version vector may now grow to ${serversMax} rows. It currently has ${servers}.`],
    };
  });
};
