import type { Transaction } from "@concordat/replica";
import { firstCommitOf } from "@concordat/replica/internal";
import { ClientToken, encodeContent } from "../../request/client-token.js";
import type { ReceivedWrite } from "../../request/received-request.js";
import { readConfirmed, withConfirmed } from "../resends/order-marks.js";
import type { Confirmed, Unanswered } from "../resends/order-rules.js";
import { withProgress } from "../tokens/token-marks.js";
import type { Finding, Receipts } from "./receipts.js";

interface Execution {
  readonly hasGap: boolean;
  readonly repeatsHash: number;
  /** It is set if the client may have sent the transaction before. */
  readonly unanswered: Unanswered | undefined;
  /**
   * The next resend, if the transaction is the placeholder of a rejected resend. The placeholder claims the same first
   * commit, because its own commit would put the client behind later writes after another restore.
   */
  readonly nextResend: ReceivedWrite | undefined;
}

/**
 * Returns the item of `changeTokens` that confirms a transaction. With `null`, the client keeps its earlier token.
 * The protocol allows at most 100 characters, which is one row and two marks.
 */
export const issueChangeToken = (
  write: ReceivedWrite,
  receipts: Receipts,
  { repeatsHash, hasGap, nextResend, unanswered }: Execution,
): string | null => {
  const [exact, claimed] = [receipts.changeTokenOf(write.number), claimOf(nextResend ?? write)];
  if (exact !== null) {
    const earliestMicros = unanswered?.isFromElsewhere ? unanswered.seenMicros : undefined;
    if (!claimed && repeatsHash === 0 && earliestMicros === undefined) return exact;
    const own = readConfirmed(new ClientToken(exact));
    const confirmed = claimed ?? { ...own, first: { ...own.first, earliestMicros }, repeatsHash };
    return encodeContent({ rows: own.rows, marks: withConfirmed([], confirmed) });
  }
  const earlier = write.changeToken;
  if (!hasGap || !earlier || !claimed) return null;
  // During a gap, the earlier token stays, but names the client's ID. A node can then recognize it after the fork.
  const kept = withConfirmed([], { ...claimed, first: { ...claimed.first, earliestMicros: undefined } });
  const marks = withProgress(kept, receipts.by, { settled: write.number, owed: 0 });
  return encodeContent({ rows: earlier.rows, marks });
};

/** Returns the earlier commit of a transaction, if its client has a confirmation or its receipt has arrived. */
export const findConfirmed = async (
  transaction: Transaction,
  write: ReceivedWrite,
  finding: Finding,
): Promise<Confirmed | undefined> => {
  const claimed = claimOf(write);
  if (finding.kind !== "arriving") return claimed;
  const { changeId } = finding;
  const received = readConfirmed({ rows: [{ server: changeId.server, seen: changeId.ts }], marks: [] });
  const first = claimed?.first ?? (await firstCommitOf(transaction, changeId)) ?? received.first;
  return { ...received, first, isArriving: true };
};

/** Returns the first commit that a client claims for a transaction which it resends. */
export const claimOf = ({ changeToken, token }: ReceivedWrite): Confirmed | undefined =>
  // The marks of `token` can stem from an upload.
  token && readConfirmed(changeToken ?? { rows: token.rows, marks: [] });
