import { nodeIdentity } from "@concordat/cluster/certificates";
import type { Config, RenderConfigOptions } from "@concordat/config";
import type { Identity } from "@concordat/identity";
import { planNewConfig, writeNewConfig } from "../files/new-config.js";

/**
 * Creates a new node. Writes its configuration to `file`, readable only by the owner, and creates its identity in the
 * configured directory. Missing directories are created.
 *
 * @throws CommandError if the options are invalid or `file` already exists
 */
export const initializeNode = async (
  file: string,
  options: RenderConfigOptions,
): Promise<{ readonly config: Config; readonly identity: Identity }> => {
  const { config, text } = await planNewConfig(file, options);
  const identity = await nodeIdentity(config);
  await writeNewConfig(file, text);
  return { config, identity };
};
