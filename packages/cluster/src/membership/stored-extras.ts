import type { StoredExtras } from "@concordat/membership";
import type { Logger } from "../log/logger.js";
import { readInvitations } from "./invitation-files.js";
import { readSettings } from "./settings-file.js";
import { readSightings } from "./sightings-file.js";

/**
 * Reads the additional files that a full node stores next to its membership file. An unreadable file prevents startup
 * only if it is the settings file, because the settings include revocations that may not have reached another node.
 */
export const readStoredExtras = async (directory: string, logger: Logger): Promise<StoredExtras> => {
  const skip = (err: unknown): undefined => {
    const reason = err instanceof Error ? err.message : String(err);
    logger.warn({ event: "membership_file_skipped", err }, `Skipped an unreadable file at startup. ${reason}`);
  };
  return {
    settings: await readSettings(directory),
    invitations: await readInvitations(directory, skip),
    sightings: await readSightings(directory).catch(skip),
  };
};
