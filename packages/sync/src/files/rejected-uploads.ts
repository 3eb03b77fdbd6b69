import type { RejectionCode } from "@concordat/client/protocol";
import { notesIn, type Transaction } from "@concordat/replica";
import { hashedUuid } from "../write/hashed-uuid.js";
import { Rejection } from "../write/rejection.js";
import type { FileRequest } from "./file-request.js";

/*
 * A node stores the latest uploads that it has rejected in a local note for each user, so that a delayed or duplicated
 * request does not write the file after all. A client that has lost the rejection sends `check` before it repeats the
 * upload, and the node then judges the upload again.
 */

const REJECTIONS_PER_USER_MAX = 100;

interface RejectedUpload {
  readonly key: string;
  /** A client that corrects the file makes another write, even if it keeps the nonce. */
  readonly fileHash: string;
  readonly code: RejectionCode;
  readonly reason?: string | undefined;
}

/** Replaces the stored rejection of an upload. Without `rejection`, removes it. */
export const storeRejection = async (
  transaction: Transaction,
  user: string,
  asked: FileRequest,
  rejection?: Rejection,
): Promise<void> => {
  const [known, key] = [await readRejections(transaction, user), keyOf(asked)];
  const own = rejection ? [{ key, fileHash: hashFile(asked), code: rejection.code, reason: rejection.reason }] : [];
  const text = JSON.stringify([...own, ...known.filter((one) => one.key !== key)].slice(0, REJECTIONS_PER_USER_MAX));
  if (text !== JSON.stringify(known)) notesIn(transaction).write(noteNameOf(user), text);
};

/** @throws Rejection if the node has rejected this upload before. */
export const expectUnrejected = async (transaction: Transaction, user: string, asked: FileRequest): Promise<void> => {
  const key = keyOf(asked);
  const known = (await readRejections(transaction, user)).find((one) => one.key === key);
  if (known?.fileHash === hashFile(asked)) throw new Rejection(known.code, undefined, undefined, known.reason);
};

const readRejections = async (transaction: Transaction, user: string): Promise<readonly RejectedUpload[]> => {
  const [text = "[]"] = await notesIn(transaction).read([noteNameOf(user)]);
  return JSON.parse(text);
};

const noteNameOf = (user: string): string => `rejected uploads ${hashedUuid("user", user)}`;

const keyOf = ({ entry, nonce, seenSha256 = "", stored }: FileRequest): string =>
  hashedUuid("rejected upload", entry, stored, nonce ?? "", seenSha256);

const hashFile = ({ written }: FileRequest): string => hashedUuid("file", JSON.stringify(written ?? null));
