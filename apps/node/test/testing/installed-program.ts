import { accessSync, constants } from "node:fs";
import { delimiter, join } from "node:path";

/**
 * Returns the path of an installed program. If the program is missing, prints which tests are skipped, or throws if
 * `CI=true`.
 */
export const installedProgram = (name: string, debianPackage: string, untested: string): string | undefined => {
  // Debian installs servers in a directory that is only on root's PATH.
  const directories = [...(process.env.PATH ?? "").split(delimiter), "/usr/sbin"];
  const found = directories.map((directory) => join(directory, name)).find(isExecutable);
  if (found !== undefined) return found;
  const message = `Cannot test ${untested}, because ${name} is not installed. Install it with: apt-get install ${debianPackage}`;
  if (process.env.CI === "true") throw new Error(message);
  process.stderr.write(`${message}\n`);
  return undefined;
};

const isExecutable = (file: string): boolean => {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
};
