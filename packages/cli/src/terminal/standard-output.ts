import { once } from "node:events";
import { fstatSync, writeSync } from "node:fs";
import { codeOf, EXIT_CODE } from "@concordat/system";

const DESCRIPTORS = { stdin: 0, stdout: 1, stderr: 2 } as const;

/** Whether the stream is a terminal. Creates the stream only if it may be one, because that takes a while. */
export const isTerminal = (name: keyof typeof DESCRIPTORS): boolean =>
  mayBeTerminal(DESCRIPTORS[name]) && process[name].isTTY === true;

const mayBeTerminal = (descriptor: number): boolean => {
  try {
    // After other calls for a pipe, Node.js 20 no longer follows the symbolic links of the modules that it loads.
    return fstatSync(descriptor, { bigint: true }).isCharacterDevice();
  } catch {
    return true;
  }
};

let isDirect = false;

/**
 * From now on, writes to a file or a pipe without the stream of Node.js, which takes longer to create than most
 * commands take to print their answer. Ends the process when a pipe is closed, as in `concordat export | head`.
 */
export const ownStandardOutput = (): void => {
  isDirect = !isTerminal("stdout");
  if (!isDirect) endWithReader();
};

let isOutlived = false;

/** The server goes on when nobody reads what it writes, or when there is no room for it. */
export const outliveReaders = (): void => {
  isOutlived = true;
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => undefined);
};

/** Resolves when stdout can take more. */
export const writeOutput = async (data: string | Uint8Array): Promise<void> => {
  const rest = isDirect ? writeDirectly(typeof data === "string" ? Buffer.from(data) : data) : data;
  if (rest.length > 0 && !process.stdout.write(rest)) await once(process.stdout, "drain");
};

/** Returns what a pipe that does not wait for its reader could not take; from then on, the stream has to wait. */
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

/** A closed pipe is not an error: exits. Returns any other error. */
const endedOr = (error: unknown): unknown => (codeOf(error) === "EPIPE" ? process.exit(EXIT_CODE.ok) : error);
