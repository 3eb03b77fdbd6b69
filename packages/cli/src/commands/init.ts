import { resolve } from "node:path";
import type { Command } from "@commander-js/extra-typings";
import { serverCommand } from "../terminal/server-command.js";
import { defineCommand } from "./command-context.js";

export interface InitOptions {
  readonly origin: string;
  readonly bindaddress?: string;
  readonly dbPath?: string;
}

export const addInit = (program: Command): void => {
  const command = program
    .command("init")
    .description("Create server.toml and the node's key and certificate. A new cluster records history.")
    .requiredOption("--origin <repl://host:port>", "The address that other nodes use to connect to this node.")
    .option("--bindaddress <host:port>", "Also serve the data API over TCP at this address.")
    .option(
      "--db-path <directory>",
      "The directory for the database and the identity. Defaults to ./data next to the configuration file.",
    );
  defineCommand(command, "concordat init --origin repl://localhost:8444", async ({ file }, options) => {
    const { config, identity } = await newNode(file, options);
    const { writeNewClusterMark } = await import("@concordat/daemon/setup");
    await writeNewClusterMark(config.dbPath);
    const { base64, fingerprintSha256 } = identity.certificate;
    return {
      json: [{ config: resolve(file), certificate: base64, fingerprintSha256 }],
      says: [
        `Wrote ${file}, and created a key and certificate in ${config.dbPath}.`,
        `To start the node, run: ${serverCommand(file)}`,
      ],
    };
  });
};

/**
 * Creates the configuration and identity of a new node. Without `origin`, the node is outbound-only and is named after
 * this machine.
 */
export const newNode = async (file: string, { origin, bindaddress, dbPath }: Partial<InitOptions>) => {
  const { hostName, initializeNode } = await import("@concordat/daemon/setup");
  return initializeNode(file, {
    ...(origin === undefined ? { name: hostName() } : { origin }),
    ...(bindaddress !== undefined && { bindAddress: bindaddress }),
    ...(dbPath !== undefined && { dbPath }),
  });
};
