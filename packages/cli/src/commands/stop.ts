import type { Command } from "@commander-js/extra-typings";
import { defineCommand } from "./command-context.js";

export const addStop = (program: Command): void => {
  const command = program
    .command("stop")
    .description(
      "Shut the running daemon down gracefully, and wait until it has closed its database. This works like SIGTERM, but also on Windows.",
    );
  defineCommand(command, "concordat stop -c server.toml", async ({ withDaemon }) => {
    // The daemon ends the response only after it has closed the database.
    await withDaemon(async (daemon) => {
      for await (const _ of daemon.bytes({ method: "POST", path: "/v1/admin/stop" }));
    });
    return { json: [{ stopped: true }], says: ["The daemon has stopped."] };
  });
};
