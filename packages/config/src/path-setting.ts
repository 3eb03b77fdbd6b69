import { join, resolve } from "node:path";
import { hasPrivateKey } from "./private-keys.js";
import type { TableReader } from "./table-reader.js";

/** Relative paths are resolved against `directory`, and paths that begin with `~` against `home`. */
export interface PathBase {
  readonly directory: string;
  readonly home?: string;
}

export const readPath = (table: TableReader, key: string, base: PathBase): string | undefined => {
  const path = table.string(key);
  if (path === undefined) return undefined;
  if (path === "" || path.includes("\0")) return table.wrong(key, "invalid_value", `${key} is not a valid path`);
  // Paths appear in the status and in reports to other nodes.
  if (hasPrivateKey(path))
    return table.wrong(key, "invalid_value", `${key} must be a path, but contains a private key`, {
      help: "keep the key in a file of its own",
    });
  if (/\p{Cc}/u.test(path))
    return table.wrong(
      key,
      "invalid_value",
      `${key} contains a control character, because in double quotes \\t is a tab and \\e is an escape`,
      {
        help: "put the path in single quotes to keep its backslashes",
      },
    );
  return base.home !== undefined && /^~(\/|$)/.test(path)
    ? join(base.home, path.slice(1))
    : resolve(base.directory, path);
};
