import { resolve } from "node:path";

/**
 * Returns the path of the member file, which lies next to the configuration file.
 *
 * @internal
 */
export const memberFileOf = (configFile: string): string => `${resolve(configFile)}.member`;
