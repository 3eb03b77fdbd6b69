import { randomUUID } from "node:crypto";
import type { ReadStream } from "node:fs";
import { open, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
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
  /** Ends the stream without reading `all`. */
  close(): Promise<unknown>;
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
  return { first, isWhole: bytes < length, all: all(), close: async () => iterator.return?.() };
};

/** The maximum number of bytes from a pipe that are held in memory. */
const HELD_BYTES_MAX = 64 * 1024 * 1024;

/** Reads a pipe to its end, so that it can be read several times. Long input is stored in a temporary file. */
export const copyOf = async (
  chunks: AsyncIterable<Uint8Array>,
): Promise<{ read(): AsyncIterable<Uint8Array>; close(): void }> => {
  const { first, isWhole, all } = await headOf(chunks, HELD_BYTES_MAX);
  if (isWhole) return { read: () => Readable.from(first), close: () => undefined };
  const path = join(tmpdir(), `concordat-import-${randomUUID()}`);
  const file = await open(path, "wx+", 0o600);
  const close = (): void => void file.close().catch(() => undefined);
  try {
    // Without a name, the file disappears even if the process is killed.
    await rm(path);
    await writeFile(file, all);
  } catch (cause) {
    close();
    if (cause instanceof CommandError) throw cause;
    const remedy = "Set TMPDIR to a directory with more disk space, or import a file instead.";
    throw new CommandError(`Cannot store the piped input: ${systemReason(cause)}.`, {
      code: "unreadable",
      remedy,
      cause,
    });
  }
  async function* read(): AsyncGenerator<Uint8Array> {
    for (let position = 0; ;) {
      const { buffer, bytesRead } = await file.read({ buffer: Buffer.allocUnsafe(64 * 1024), position });
      if (bytesRead === 0) return;
      position += bytesRead;
      yield buffer.subarray(0, bytesRead);
    }
  }
  return { read, close };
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
