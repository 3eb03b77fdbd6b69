import { resolve } from "node:path";
import type { Command } from "@commander-js/extra-typings";
import { planNewConfig } from "@concordat/daemon/files/internal";
import { changeFile } from "../root/file-changes.js";
import { serverCommand } from "../terminal/server-command.js";
import { type CommandContext, declareRootNeeds, defineCommand } from "./command-context.js";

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
  declareRootNeeds(command, (options) => ({
    output: options.config,
    planConfig: async (bytes) => (bytes ? undefined : (await planNode(options.config, options)).config),
  }));
  defineCommand(command, "concordat init --origin repl://localhost:8444", async (context, options) => {
    const { file } = context;
    const { config, identity } = await newNode(context, options);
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
export const newNode = async (context: CommandContext, options: Partial<InitOptions>) => {
  const { nodeIdentity } = await import("@concordat/daemon/certificates");
  const { config, text } = await planNode(context.file, options);
  const identity = await nodeIdentity(config);
  await changeFile(context, "createConfig", { text });
  return { config, identity };
};

/** Returns the configuration that `newNode` would write. */
export const planNode = async (file: string, { origin, bindaddress, dbPath }: Partial<InitOptions>) => {
  const { hostName } = await import("@concordat/daemon/setup");
  return planNewConfig(file, {
    ...(origin === undefined ? { name: hostName() } : { origin }),
    ...(bindaddress !== undefined && { bindAddress: bindaddress }),
    ...(dbPath !== undefined && { dbPath }),
  });
};
