import type { Clock } from "@concordat/replica";
import { REMEMBERED_MS } from "../exactly-once/late-requests.js";
import { FairMap } from "../request/fair-map.js";
import { hashedUuid } from "../write/hashed-uuid.js";
import type { Rejection } from "../write/rejection.js";
import type { FileRequest } from "./file-request.js";

interface RejectedUpload {
  readonly rejection: Rejection;
  /** A client that corrects the file makes another write, even if it keeps the nonce. */
  readonly fileHash: string;
  readonly untilMs: number;
}

/**
 * Keeps a delayed or duplicated request from writing a file whose upload the node has rejected. A client that has lost
 * the rejection sends `check` before it repeats the upload, and the node then judges the upload again.
 */
export class RejectedUploads {
  readonly #rejections = new FairMap<string, RejectedUpload>();

  constructor(private readonly clock: Clock) {}

  observeRejection(user: string, asked: FileRequest, rejection: Rejection): void {
    if (asked.nonce === undefined || this.find(user, asked)) return;
    const untilMs = this.clock.monotonicMs() + REMEMBERED_MS;
    this.#rejections.set(user, keyOf(user, asked), { rejection, fileHash: hashFile(asked), untilMs });
  }

  observeCheck(user: string, asked: FileRequest): void {
    this.#rejections.delete(user, keyOf(user, asked));
  }

  find(user: string, asked: FileRequest): Rejection | undefined {
    const known = this.#rejections.get(keyOf(user, asked));
    return known && known.fileHash === hashFile(asked) && this.clock.monotonicMs() < known.untilMs
      ? known.rejection
      : undefined;
  }
}

const keyOf = (user: string, { entry, nonce, seenSha256 = "", stored }: FileRequest): string =>
  hashedUuid("rejected upload", user, entry, stored, nonce ?? "", seenSha256);

const hashFile = ({ written }: FileRequest): string => hashedUuid("file", JSON.stringify(written ?? null));
