import { dirname, resolve } from "node:path";
import { formatIssue, parseConfig, withAttributes } from "@concordat/config";
import { systemAbilities } from "@concordat/storage/operating-system";
import { CommandError } from "@concordat/system";
import { editFile } from "../files/edit-file.js";

/**
 * Replaces the `[attributes]` section of a `server.toml` with another node's schema. Throws a `CommandError` and
 * changes nothing if a daemon cannot use that schema, for example because it has custom merge types.
 */
export const takeRules = (file: string, rules: Readonly<Record<string, readonly string[]>>): Promise<void> =>
  editFile(file, (text) => {
    const taken = withAttributes(text, rules);
    const result = parseConfig(Buffer.from(taken, "latin1"), {
      file,
      directory: dirname(resolve(file)),
      socketPathBytesMax: systemAbilities().socketPathBytesMax,
    });
    if (result.ok) return taken;
    throw new CommandError(`The schema cannot be used in ${file}. Nothing was changed.`, {
      code: "failed",
      details: result.errors.map(formatIssue),
      remedy: "Write the [attributes.…] tables manually.",
    });
  });
