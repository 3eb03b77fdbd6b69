import type { Transaction } from "@concordat/replica";
import { firstCommitOf } from "@concordat/replica/internal";
import { ClientToken, encodeContent } from "../request/client-token.js";
import type { ReceivedWrite } from "../request/received-request.js";
import { readConfirmed, withConfirmed } from "./order-marks.js";
import type { Confirmed } from "./order-rules.js";
import type { Finding, Receipts } from "./receipts.js";
import { withProgress } from "./token-marks.js";

interface Execution {
  readonly hasGap: boolean;
  readonly hasFoundOwnValue: boolean;
}

/** Returns the item of `changeTokens` that confirms a transaction. With `null`, the client keeps its earlier token. */
export const issueChangeToken = (
  write: ReceivedWrite,
  receipts: Receipts,
  { hasFoundOwnValue, hasGap }: Execution,
): string | null => {
  const [exact, claimed] = [receipts.changeTokenOf(write.number), claimOf(write)];
  if (exact !== null) {
    if (!claimed && !hasFoundOwnValue) return exact;
    const token = new ClientToken(exact);
    return encodeContent({
      rows: token.rows,
      marks: withConfirmed([], claimed ?? { ...readConfirmed(token), hasFoundOwnValue }),
    });
  }
  const earlier = write.changeToken ?? write.token;
  if (!hasGap || !earlier || !claimed) return null;
  // During a gap, the earlier token stays, but names the client's ID. A node can then recognize it after the fork.
  const marks = withProgress(withConfirmed(earlier.marks, claimed), receipts.by, { settled: write.number, owed: 0 });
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

const claimOf = ({ changeToken, token }: ReceivedWrite): Confirmed | undefined =>
  // The marks of `token` can stem from an upload.
  token && readConfirmed(changeToken ?? { rows: token.rows, marks: [] });
