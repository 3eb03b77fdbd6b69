// Reads the files that are named on the command line. A command that starts as root opens these files before it becomes
// the node's user, who may not be allowed to open them.
import { createReadStream, fstatSync, openSync, type ReadStream, read, type Stats } from "node:fs";
import { access, constants, readFile, stat } from "node:fs/promises";
import { resolve } from "node:path";
import { codeOf } from "../errors/describe-failure.js";

/** The descriptor of each held file by absolute path, or the reason why the file could not be opened. */
const heldFiles = new Map<string, number | Error>();
const providedContents = new Map<string, { readonly bytes: Buffer; readonly isPipe: boolean }>();

/** Opens a file now, so that the functions in this module can still read it after the process has changed its user. */
export const holdInput = (file: string): void => {
  try {
    heldFiles.set(resolve(file), openSync(file, "r"));
  } catch (error) {
    heldFiles.set(resolve(file), error as Error);
  }
};

/** Returns to using the paths of the held files that the current user can read, so that a replaced file is noticed. */
export const releaseReadableInputs = async (): Promise<void> => {
  for (const [path, held] of heldFiles) {
    // The writer of a pipe may already have finished.
    if (typeof held === "number" && !statDescriptor(held).isFile()) continue;
    if ((await access(path, constants.R_OK).catch(codeOf)) !== "EACCES") heldFiles.delete(path);
  }
};

/** Sets the content that `readInput` returns for a file. The content of a pipe is returned only once. */
export const provideInput = (file: string, bytes: Buffer, { isPipe = false } = {}): void =>
  void providedContents.set(resolve(file), { bytes, isPipe });

/** Returns whether a file is read through a held descriptor, in which case other processes of this user cannot read it. */
export const isHeldInput = (file: string): boolean => heldFiles.has(resolve(file));

/** Returns the status of a file. Rejects if the file cannot be read. */
export const statInput = async (file: string): Promise<Stats> => {
  const descriptor = findDescriptor(file);
  if (descriptor !== undefined) return fstatSync(descriptor);
  const [stats] = await Promise.all([stat(file), access(file, constants.R_OK)]);
  return stats;
};

interface StreamOptions {
  readonly end?: number;
  readonly highWaterMark?: number;
  readonly signal?: AbortSignal;
}

/** Streams a file from its start. */
export const streamInput = (file: string, options: StreamOptions = {}): ReadStream => {
  const fd = findDescriptor(file);
  if (fd === undefined) return createReadStream(file, options);
  // A stream closes its descriptor when it is destroyed, even without `autoClose`, but the file may be read again.
  const fs = { read, close: (_: number, done: () => void) => done() };
  return createReadStream(file, { ...options, fd, fs, ...(statDescriptor(fd).isFile() && { start: 0 }) });
};

/** Reads a whole file. */
export const readInput = async (file: string): Promise<Buffer> => {
  const provided = providedContents.get(resolve(file));
  if (provided?.isPipe) providedContents.delete(resolve(file));
  if (provided) return provided.bytes;
  const descriptor = findDescriptor(file);
  if (descriptor === undefined || (await isReplaced(file, descriptor))) return readFile(file);
  return Buffer.concat(await streamInput(file).toArray());
};

const findDescriptor = (file: string): number | undefined => {
  const held = heldFiles.get(resolve(file));
  if (typeof held === "object") throw held;
  return held;
};

/** Detects that an editor has replaced the file, so that a reload never applies the former content. */
const isReplaced = async (file: string, descriptor: number): Promise<boolean> => {
  const held = statDescriptor(descriptor);
  const current = await stat(file, { bigint: true }).catch(() => undefined);
  return held.isFile() && (current ? current.ino !== held.ino : held.nlink === 0n);
};

const statDescriptor = (descriptor: number) => fstatSync(descriptor, { bigint: true });
