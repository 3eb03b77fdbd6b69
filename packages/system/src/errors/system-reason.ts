import { getSystemErrorMap } from "node:util";
import { isError } from "@concordat/storage/internal";

/** Describes an operating system error with its code, such as "it is a directory (EISDIR)". */
export const systemReason = (error: unknown): string => {
  if (!isSystemError(error)) return isError(error) ? error.message : String(error);
  const words = WORDS[error.code] ?? getSystemErrorMap().get(error.errno)?.[1] ?? error.message;
  return `${words} (${error.code})`;
};

/**
 * Describes a failed system call, such as "Cannot open /a/b: no such file or directory (ENOENT)." Returns `undefined`
 * for other errors.
 *
 * @internal
 */
export const systemFailure = (error: unknown): string | undefined => {
  if (!isSystemError(error)) return undefined;
  const { syscall, path, address, port } = error;
  const target = path ?? (port === undefined ? address : `${address}:${port}`);
  return `Cannot ${syscall}${target === undefined ? "" : ` ${target}`}: ${systemReason(error)}.`;
};

interface SystemError extends Error {
  readonly code: string;
  readonly errno: number;
  readonly syscall: string;
  readonly path?: string;
  readonly address?: string;
  readonly port?: number;
}

const isSystemError = (error: unknown): error is SystemError =>
  isError(error) &&
  "syscall" in error &&
  "errno" in error &&
  "code" in error &&
  typeof error.errno === "number" &&
  typeof error.code === "string";

const WORDS: Readonly<Record<string, string>> = {
  EACCES: "permission denied",
  EISDIR: "it is a directory",
  ENOENT: "no such file or directory",
  ENOSPC: "the disk is full",
  ENOTDIR: "part of the path is not a directory",
  EROFS: "the file system is read-only",
};
