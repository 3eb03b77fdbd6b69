import type { Replica } from "@concordat/replica";
import { internalsOf, outcomeOf } from "@concordat/replica/internal";
import type { TokenContent } from "../../request/client-token.js";
import { SyncProblem } from "../../request/sync-problem.js";
import { isForeign } from "./domain-mark.js";

export interface WaitContext {
  readonly replica: Replica;
  readonly replicationTimeoutMs: number;
  readonly signal: AbortSignal;
  /**
   * Throws if a restore or a refresh has replaced the database since the request began. The client's token was checked
   * against the former database, so the request must neither write nor issue a new token.
   */
  readonly expectSameDatabase: () => void;
}

/**
 * Returns whether this node has, or receives in time, the writes that a client's token stands for. A kept write
 * that another domain has confirmed counts as covered, because this domain may have been built from an export with it.
 */
export const coversToken = async (
  { replica, signal }: WaitContext,
  token: TokenContent,
  timeoutMs: number,
): Promise<boolean> => {
  if (isForeign(token, replica.domainUuid)) return true;
  return (await internalsOf(replica).waitForRows(token.rows, { timeoutMs, signal })).kind === "seen";
};

/** Waits until another full node has stored this node's writes. */
export const expectReplicated = async ({ replica, replicationTimeoutMs, signal }: WaitContext): Promise<void> => {
  if ((await outcomeOf(replica.waitUntilSent({ timeoutMs: replicationTimeoutMs, signal }))).kind === "sent") return;
  throw new SyncProblem("not_replicated", "No other node has stored the writes yet. They will be sent again.");
};
