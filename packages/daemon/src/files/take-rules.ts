import { dirname, resolve } from "node:path";
import { formatIssue, parseConfig, withAttributes } from "@concordat/config";
import { CommandError } from "@concordat/system";
import { editFile } from "./edit-file.js";

/**
 * Puts the rules of another node into a `server.toml`, in place of its `[attributes]`. Throws a `CommandError` if they
 * are none that a daemon can have, as merge kinds of a program's own; then nothing has changed.
 */
export const takeRules = (file: string, rules: Readonly<Record<string, readonly string[]>>): Promise<void> =>
  editFile(file, (text) => {
    const taken = withAttributes(text, rules);
    const result = parseConfig(Buffer.from(taken, "latin1"), { file, directory: dirname(resolve(file)) });
    if (result.ok) return taken;
    throw new CommandError(`the rules do not suit ${file}, and nothing was changed`, {
      code: "failed",
      details: result.errors.map(formatIssue),
      remedy: "write the tables [attributes.…] by hand",
    });
  });
