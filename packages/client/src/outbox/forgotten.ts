import type { SyncRequest } from "../api/messages.js";
import type { ResponseTime } from "./expiry.js";
import type { Outbox } from "./outbox.js";
import type { QueuedTransaction, Upload } from "./rows.js";

/** Tokens for the confirmed writes that a client no longer keeps. A node that does not cover one reports a gap. */
export interface Forgotten {
  /** The last transaction that has expired. */
  readonly transaction?: { readonly client: string; readonly number: number; readonly token: string } | undefined;
  /** Covers the last upload that has expired. */
  readonly upload?: string | undefined;
  /** Covers the transactions of the client's former ID. */
  readonly formerId?: string | undefined;
}

interface Owner {
  readonly client: string;
  readonly forgotten?: Forgotten | undefined;
}

/** Returns what the client has forgotten once the transactions up to `last`, and the `uploads`, are gone. */
export const forgottenAfter = (
  outbox: Outbox,
  { client, forgotten }: Owner,
  last: QueuedTransaction | undefined,
  uploads: readonly Upload[],
): Forgotten => {
  const token = last?.confirmed?.changeToken ?? last?.confirmed?.token;
  return {
    ...forgotten,
    transaction: last && token ? { client, number: last.number, token } : forgotten?.transaction,
    // A cancelled upload may not have been resent, and a restored node then never covers its token.
    upload: uploads.findLast((one) => !outbox.isCancelled(one))?.confirmed?.token ?? forgotten?.upload,
  };
};

/** Returns the members of a request that tell the server which writes the client will not resend. */
export const describeForgotten = (
  outbox: Outbox,
  owner: Owner,
  now: ResponseTime,
): Pick<SyncRequest, "floor" | "floorToken" | "forgottenTokens"> => {
  const floor = outbox.floor(now);
  const [last, uploads] = [outbox.queued(floor - 1), outbox.expiredUploads(now)];
  const { formerId, transaction, upload } = forgottenAfter(outbox, owner, last, uploads);
  // A repair removes transactions without recording them.
  const isCurrent = transaction?.client === owner.client && transaction.number === floor - 1;
  const others = [upload, formerId].filter((token) => token !== undefined);
  return {
    floor,
    floorToken: isCurrent ? transaction.token : undefined,
    forgottenTokens: others.length > 0 ? others : undefined,
  };
};
