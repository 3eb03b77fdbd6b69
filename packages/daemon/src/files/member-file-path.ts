import { resolve } from "node:path";

/** Returns the path of the member file, which lies next to the configuration file. */
export const memberFileOf = (configFile: string): string => `${resolve(configFile)}.member`;
