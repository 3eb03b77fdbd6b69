import type { ReadStream } from "node:fs";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { CommandError, codeOf, EXIT_CODE, systemReason } from "@concordat/system";
import { statInput, streamInput } from "@concordat/system/internal";

/** Opens a file as a byte stream, or returns stdin for `-`. */
export const openBytes = (file: string): ReadStream | typeof process.stdin =>
  file === "-" ? process.stdin : streamInput(file);

/**
 * Returns the size of a file, or `undefined` for a pipe, which can be read only once.
 *
 * @throws CommandError if the file is unreadable or is a directory
 */
export const sizeOf = async (file: string): Promise<number | undefined> => {
  if (file === "-") return undefined;
  const options = { exitCode: EXIT_CODE.usage, code: "unreadable" } as const;
  const found = await statInput(file).catch((cause: unknown) => {
    throw new CommandError(`Cannot read ${file}: ${systemReason(cause)}.`, { ...options, cause });
  });
  if (!found.isDirectory()) return found.isFile() ? found.size : undefined;
  throw new CommandError(`Cannot read ${file}: it is a directory.`, { ...options, remedy: "Specify a file instead." });
};

export interface StreamHead {
  readonly first: readonly Uint8Array[];
  /** Whether `first` contains the entire stream. */
  readonly isWhole: boolean;
  /** The whole stream, including `first`. */
  readonly all: AsyncIterable<Uint8Array>;
}

/** Reads at least the first `length` bytes of `chunks`, if there are that many. */
export const headOf = async (chunks: AsyncIterable<Uint8Array>, length: number): Promise<StreamHead> => {
  const iterator = chunks[Symbol.asyncIterator]();
  const first: Uint8Array[] = [];
  let bytes = 0;
  while (bytes < length) {
    const { done, value } = await iterator.next();
    if (done) break;
    first.push(value);
    bytes += value.length;
  }
  async function* all(): AsyncGenerator<Uint8Array> {
    try {
      yield* first;
      yield* { [Symbol.asyncIterator]: () => iterator };
    } finally {
      await iterator.return?.();
    }
  }
  return { first, isWhole: bytes < length, all: all() };
};

export const isGzip = (head: Uint8Array): boolean => head[0] === 0x1f && head[1] === 0x8b;

/**
 * Decompresses gzip data, and passes other data through unchanged. Throws a `CommandError` if the gzip data is corrupt.
 */
export async function* unpacked(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const { first, all } = await headOf(chunks, 2);
  if (!isGzip(Buffer.concat(first, 2))) return yield* all;
  const gunzip = createGunzip();
  // An input error is also thrown by the read below, so the error can be ignored here.
  pipeline(Readable.from(all, { objectMode: false }), gunzip).catch(() => undefined);
  try {
    // The data may be compressed more than once.
    yield* unpacked(gunzip);
  } catch (cause) {
    if (!codeOf(cause)?.startsWith("Z_")) throw cause;
    const remedy = "Copy it again from its source.";
    throw new CommandError("The gzip file is corrupt or truncated.", { code: "unreadable", remedy, cause });
  }
}
