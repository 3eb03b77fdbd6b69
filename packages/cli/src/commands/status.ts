import type { Command } from "@commander-js/extra-typings";
import type { NodeStatus } from "@concordat/daemon";
import { namedFile } from "@concordat/daemon/files";
import { EXIT_CODE } from "@concordat/system";
import { defineCommand } from "./command-context.js";
import { statusLines } from "./status-lines.js";
import { watchStatus } from "./status-watch.js";

export const addStatus = (program: Command): void => {
  const command = program
    .command("status")
    .description("Show the state of this node and its partners. Exits with 6 if something needs attention.")
    .option("--watch", "Keep updating until interrupted. Without a terminal, print one line per state change.");
  const example = "concordat status --watch";
  defineCommand(command, example, async ({ file, terminal, withDaemon }, { watch }) => {
    const read = () => withDaemon((daemon) => daemon.json<NodeStatus>({ method: "GET", path: "/v1/status" }));
    if (watch) return watchStatus(terminal, read, namedFile(file));
    const status = await read();
    return {
      json: [status],
      lines: statusLines(status, terminal.style, Date.now(), namedFile(file)),
      exitCode: status.health === "ok" ? EXIT_CODE.ok : EXIT_CODE.degraded,
    };
  });
};
