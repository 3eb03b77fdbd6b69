import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { dirname, join, sep } from "node:path";
import type { Config } from "@concordat/config";
import { shellCommand } from "@concordat/storage/operating-system";
import { CommandError, EXIT_CODE } from "@concordat/system";

/**
 * Throws a `CommandError` if the database directory is missing but exists under a different Unicode normalisation.
 * Editors write é as either one or two code points, and the node would otherwise start with an empty database.
 */
export const refuseOtherSpelling = async ({ dbPath }: Pick<Config, "dbPath">): Promise<void> => {
  if (dbPath.normalize("NFD") === dbPath.normalize("NFC")) return;
  const parts = dbPath.split(sep);
  for (let length = 2; length <= parts.length; length += 1) {
    const path = parts.slice(0, length).join(sep);
    // macOS finds a directory under both spellings, but lists only one.
    if (existsSync(path)) continue;
    const names = await readdir(dirname(path)).catch((): string[] => []);
    const name = parts[length - 1] ?? "";
    if (name === "" || names.includes(name)) continue;
    const other = names.find((one) => one.normalize("NFC") === name.normalize("NFC"));
    if (other === undefined) return;
    throw new CommandError(
      `${path} does not exist, but a directory with the same name in a different Unicode normalisation does.`,
      {
        exitCode: EXIT_CODE.badConfiguration,
        code: "bad_configuration",
        remedy: `Rename it: ${shellCommand("mv", join(dirname(path), other), path)}`,
      },
    );
  }
};
