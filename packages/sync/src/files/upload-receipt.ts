import { type ChangeId, notesIn, type Transaction, type Uuid } from "@concordat/replica";
import { hasSuperseded } from "@concordat/replica/internal";
import { coversChange, type Receipt, readReceipts, writeReceipt } from "@concordat/replica/sync";
import { hashedUuid } from "../write/hashed-uuid.js";
import type { FileRequest } from "./file-request.js";

/*
 * The stored file alone cannot show that a write was applied, because somebody may have undone that write since. Like a
 * transaction, an upload therefore leaves a replicated receipt, and a local note that outlasts the purge.
 */

/** How many of a user's uploads the local note lists. Every upload rewrites the note, which this keeps below 10 KB. */
const NOTED_UPLOADS_MAX = 64;

interface NotedUpload extends Pick<Receipt, "changeId"> {
  readonly uuid: Uuid;
}

/** Returns the change of an earlier request for the same write, if this node has the effect of that change. */
export const findUpload = async (
  transaction: Transaction,
  user: string,
  asked: FileRequest,
): Promise<ChangeId | undefined> => {
  const { entry, nonce, stored } = asked;
  if (nonce === undefined) return undefined;
  const uuid = receiptUuidOf(user, asked, nonce);
  const noted = (await readNotedUploads(transaction, user)).filter((one) => one.uuid === uuid);
  // A receipt can arrive before its file, and a note survives a restore that undoes the upload.
  for (const { changeId } of [...noted, ...(await readReceipts(transaction, uuid))]) {
    const rows = [{ server: changeId.server, seen: changeId.ts }];
    if (coversChange(transaction, changeId) || (await hasSuperseded(transaction, entry, stored, rows))) return changeId;
  }
  return undefined;
};

/** Records the write that `transaction` has just made. A request without a nonce leaves no record. */
export const recordUpload = async (transaction: Transaction, user: string, asked: FileRequest): Promise<void> => {
  if (asked.nonce === undefined) return;
  const uuid = receiptUuidOf(user, asked, asked.nonce);
  const latest = [{ uuid, changeId: transaction.changeId }, ...(await readNotedUploads(transaction, user))];
  notesIn(transaction).write(noteNameOf(user), JSON.stringify(latest.slice(0, NOTED_UPLOADS_MAX)));
  await writeReceipt(transaction, uuid, asked.nonce);
};

const readNotedUploads = async (transaction: Transaction, user: string): Promise<NotedUpload[]> => {
  const [text = "[]"] = await notesIn(transaction).read([noteNameOf(user)]);
  return JSON.parse(text);
};

const noteNameOf = (user: string): string => `uploads ${hashedUuid("user", user)}`;

const receiptUuidOf = (user: string, { entry, stored, written }: FileRequest, nonce: number): Uuid =>
  hashedUuid("upload", user, entry, stored, written?.sha256 ?? "", nonce);
