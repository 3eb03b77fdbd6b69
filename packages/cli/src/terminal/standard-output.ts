import { once } from "node:events";
import { fstatSync, writeSync } from "node:fs";
import { codeOf, EXIT_CODE } from "@concordat/system";

const DESCRIPTORS = { stdin: 0, stdout: 1, stderr: 2 } as const;

/**
 * Returns whether a standard stream is a terminal. Creating the stream is slow, so it is created only if the descriptor
 * could be a terminal.
 */
export const isTerminal = (name: keyof typeof DESCRIPTORS): boolean =>
  mayBeTerminal(DESCRIPTORS[name]) && process[name].isTTY === true;

const mayBeTerminal = (descriptor: number): boolean => {
  try {
    return fstatSync(descriptor).isCharacterDevice();
  } catch {
    return true;
  }
};

let isDirect = false;

/**
 * Makes all later output go directly to the file or pipe instead of through `process.stdout`. Creating that stream
 * takes longer than printing the output of most commands. The process exits when the pipe is closed, as in `concordat
 * export | head`.
 */
export const ownStandardOutput = (): void => {
  isDirect = !isTerminal("stdout");
  if (!isDirect) endWithReader();
};

let isOutlived = false;

/**
 * Ignores errors on stdout and stderr, so that the server keeps running when its log reader exits or the disk is full.
 */
export const outliveReaders = (): void => {
  isOutlived = true;
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => undefined);
};

/** Writes to stdout, and resolves when stdout can accept more data. */
export const writeOutput = async (data: string | Uint8Array): Promise<void> => {
  const rest = isDirect ? writeDirectly(typeof data === "string" ? Buffer.from(data) : data) : data;
  if (rest.length > 0 && !process.stdout.write(rest)) await once(process.stdout, "drain");
};

/**
 * Writes synchronously, and returns the bytes that a full non-blocking pipe did not accept. After that, all output goes
 * through `process.stdout`.
 */
const writeDirectly = (bytes: Uint8Array): Uint8Array => {
  let written = 0;
  try {
    while (written < bytes.length) written += writeSync(DESCRIPTORS.stdout, bytes, written);
  } catch (error) {
    if (codeOf(error) !== "EAGAIN") {
      if (isOutlived) return new Uint8Array();
      throw endedOr(error);
    }
    isDirect = false;
    endWithReader();
  }
  return bytes.subarray(written);
};

const endWithReader = (): void => {
  process.stdout.on("error", (error) => {
    if (!isOutlived) throw endedOr(error);
  });
};

/** Exits with code 0 if the error means that the pipe was closed (`EPIPE`). Returns any other error. */
const endedOr = (error: unknown): unknown => (codeOf(error) === "EPIPE" ? process.exit(EXIT_CODE.ok) : error);
