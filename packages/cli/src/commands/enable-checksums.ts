import type { Command } from "@commander-js/extra-typings";
import type { NodeStatus } from "@concordat/daemon";
import { defineCommand } from "./command-context.js";

export const addEnableChecksums = (program: Command): void => {
  const command = program
    .command("enable-checksums")
    .description(
      "Add checksums to every database in the cluster that version 0.6 or earlier created. Those versions cannot open a converted database. Run `concordat digest --with` first, because a value that is already damaged gets a valid checksum.",
    );
  defineCommand(command, "concordat enable-checksums", async ({ withDaemon }) => {
    const answer = await withDaemon((daemon) =>
      daemon.json<Pick<NodeStatus, "checksums">>({ method: "POST", path: "/v1/admin/checksums" }),
    );
    return {
      json: [answer],
      says: [
        "Checksums are enabled for the whole cluster.",
        "Each node and site converts its database in the background, once it has disk space for a second copy.",
      ],
    };
  });
};
