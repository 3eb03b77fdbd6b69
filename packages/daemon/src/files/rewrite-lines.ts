import { createReadStream } from "node:fs";
import { open, rm, stat } from "node:fs/promises";
import { createInterface } from "node:readline";
import { renameFile, syncFile } from "@concordat/storage/durable-files";
import { beginUnfinished, endUnfinished } from "@concordat/system/files";

/**
 * Rewrites a file line by line. `change` returns the new line, or `undefined` to drop it. The file is removed if no
 * line remains, and is left unchanged if its size changed in the meantime.
 *
 * @returns the number of remaining lines
 */
export const rewriteLines = async (
  path: string,
  change: (line: string) => Promise<string | undefined>,
): Promise<number> => {
  const { size } = await stat(path);
  const rest = beginUnfinished(path);
  const file = await open(rest, "wx", 0o600);
  let count = 0;
  let isChanged = false;
  try {
    for await (const line of createInterface({ input: createReadStream(path), crlfDelay: Number.POSITIVE_INFINITY })) {
      const changed = await change(line);
      isChanged ||= changed !== line;
      if (changed === undefined) continue;
      await file.appendFile(`${changed}\n`);
      count += 1;
    }
    await syncFile(file);
    await file.close();
    if (isChanged && (await stat(path)).size === size) await (count === 0 ? rm(path) : renameFile(rest, path));
    return count;
  } finally {
    await file.close().catch(() => undefined);
    await rm(rest, { force: true });
    endUnfinished(rest);
  }
};
