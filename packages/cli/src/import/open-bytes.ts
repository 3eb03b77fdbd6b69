import { createReadStream, type ReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import type { TextError } from "@concordat/config";
import { CommandError, EXIT_CODE, systemReason } from "@concordat/daemon/console";

/** Throws a `CommandError` if the file is missing or is a directory. Returns its size, if it can be read again. */
export const expectFile = async (file: string): Promise<number | undefined> => {
  const found = await stat(file).catch((cause: unknown) => {
    const message = `cannot read ${file}: ${systemReason(cause)}`;
    throw new CommandError(message, { exitCode: EXIT_CODE.usage, code: "unreadable", cause });
  });
  if (!found.isDirectory()) return found.isFile() ? found.size : undefined;
  throw new CommandError(`cannot read ${file}: it is a directory`, {
    exitCode: EXIT_CODE.usage,
    code: "unreadable",
    remedy: "name a file in it",
  });
};

/** The bytes of a file, or of stdin for `-`. */
export const openBytes = (file: string): ReadStream | typeof process.stdin =>
  file === "-" ? process.stdin : createReadStream(file);

/** Names the option for each way in which a text may be meant. */
export const remedyOf = ({ remedy, readings }: TextError): string => {
  const ways = readings.map(
    ([encoding, word]) => `--encoding ${encoding.toLowerCase()}${word && ` for ${JSON.stringify(word)}`}`,
  );
  return ways.length === 0 ? remedy : `say how it is meant: ${ways.join(", ")}`;
};
