import { type ChangeId, notesIn, type Transaction, type Uuid } from "@concordat/replica";
import { hasSuperseded } from "@concordat/replica/internal";
import { coversChange, type Receipt, readReceipts, writeReceipt } from "@concordat/replica/sync";
import { readClientTag } from "../exactly-once/tokens/token-marks.js";
import { hashedUuid } from "../write/hashed-uuid.js";
import type { FileRequest } from "./file-request.js";

/*
 * The stored file alone cannot show that a write was applied, because somebody may have undone that write since. Like a
 * transaction, an upload therefore leaves a replicated receipt, and a local note that outlasts the purge.
 */

/** The local note lists this many of a user's latest uploads, whichever clients have sent them. */
const LATEST_UPLOADS_MAX = 64;

/** Every upload rewrites the note, which this keeps below 40 KB. It allows for two older uploads of 100 clients. */
const NOTED_UPLOADS_MAX = 264;

/** A client that has uploaded nothing for this long may have gone offline before it got its last response. */
const PAUSE_MICROS = 3_600_000_000;

interface NotedUpload extends Pick<Receipt, "changeId"> {
  readonly uuid: Uuid;
  /** Identifies the client among the clients of one user. */
  readonly tag?: string | undefined;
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
  const token = asked.token ?? asked.tokenEnd;
  const own = { uuid, changeId: transaction.changeId, tag: token && readClientTag(token) };
  const kept = trimUploads([own, ...(await readNotedUploads(transaction, user))]);
  notesIn(transaction).write(noteNameOf(user), JSON.stringify(kept));
  await writeReceipt(transaction, uuid, asked.nonce);
};

/**
 * Returns the uploads to remember, given all of them from the newest. An outage can lose the response to a client's
 * last upload before a pause. The note keeps two such uploads, because a returning client sends its new files first.
 */
const trimUploads = (uploads: readonly NotedUpload[]): NotedUpload[] => {
  const clients = new Map<NotedUpload["tag"], { readonly nextMicros: number; readonly pauses: number }>();
  const kept: NotedUpload[] = [];
  for (const upload of uploads) {
    const { nextMicros = Number.POSITIVE_INFINITY, pauses = 0 } = clients.get(upload.tag) ?? {};
    const precedesPause = nextMicros - upload.changeId.ts >= PAUSE_MICROS;
    clients.set(upload.tag, { nextMicros: upload.changeId.ts, pauses: pauses + Number(precedesPause) });
    if (kept.length < LATEST_UPLOADS_MAX || (precedesPause && pauses < 2)) kept.push(upload);
  }
  return kept.slice(0, NOTED_UPLOADS_MAX);
};

const readNotedUploads = async (transaction: Transaction, user: string): Promise<NotedUpload[]> => {
  const [text = "[]"] = await notesIn(transaction).read([noteNameOf(user)]);
  return JSON.parse(text);
};

const noteNameOf = (user: string): string => `uploads ${hashedUuid("user", user)}`;

const receiptUuidOf = (user: string, { entry, stored, written }: FileRequest, nonce: number): Uuid =>
  hashedUuid("upload", user, entry, stored, written?.sha256 ?? "", nonce);
