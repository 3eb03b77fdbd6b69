import { readFile } from "node:fs/promises";
import { strictText } from "@concordat/config";
import { isError } from "@concordat/storage/internal";
import * as v from "valibot";
import { CommandError, type CommandErrorCode } from "../errors/command-error.js";
import { codeOf } from "../errors/describe-failure.js";
import { EXIT_CODE } from "../errors/exit-code.js";
import { readableContent, type StoredKind } from "./stored-format.js";
import { writeWholeFile } from "./whole-file.js";

export interface Unreadable {
  readonly code: CommandErrorCode;
  readonly remedy: string;
}

/**
 * Reads one of the JSON files that the node keeps next to its database. `read` validates the content and throws if it
 * is invalid. Returns `undefined` if the file does not exist, and throws a `CommandError` if it cannot be read.
 *
 * @internal
 */
export const readKeptFile = async <T>(
  path: string,
  kind: StoredKind,
  read: (content: unknown) => T,
  unreadable: Unreadable,
): Promise<T | undefined> => {
  try {
    return read(readableContent(JSON.parse(strictText(await readFile(path))), kind, path));
  } catch (cause) {
    if (codeOf(cause) === "ENOENT") return undefined;
    if (cause instanceof CommandError) throw cause;
    const reason = isError(cause) ? cause.message : String(cause);
    throw new CommandError(`Cannot read ${path}: ${reason}`, {
      ...unreadable,
      exitCode: EXIT_CODE.badConfiguration,
      cause,
    });
  }
};

/**
 * Writes a JSON file, and resolves once it is durable.
 *
 * @param about a description that is stored in the file for anyone who opens it
 * @internal
 */
export const writeKeptFile = (path: string, about: string, content: object): Promise<void> =>
  writeWholeFile(path, { force: true }, (append) =>
    append(new TextEncoder().encode(`${JSON.stringify({ about, ...content }, undefined, 2)}\n`)),
  );

/**
 * A Valibot schema that decodes a base64 string to bytes.
 *
 * @internal
 */
export const base64Bytes = v.pipe(
  v.string(),
  v.base64(),
  v.transform((text) => new Uint8Array(Buffer.from(text, "base64"))),
);

/**
 * Encodes bytes as base64.
 *
 * @internal
 */
export const toBase64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString("base64");
