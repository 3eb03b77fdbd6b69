import type { ReceivedRequest } from "../../request/received-request.js";
import { isForeign } from "../tokens/domain-mark.js";
import { neededPartOf } from "../tokens/needed-rows.js";
import { coversToken, type WaitContext } from "../tokens/replication-waits.js";
import { readClientTag } from "../tokens/token-marks.js";

/**
 * Returns, for each expired write that a client is about to delete, whether this node lacks it. A write that another
 * domain has confirmed is not missing, because this domain never replays it.
 */
export const findLackedWrites = async (
  context: WaitContext,
  expired: NonNullable<ReceivedRequest["expired"]>,
): Promise<boolean[]> => {
  const lacks: boolean[] = [];
  for (const { changeToken, token } of expired) {
    // A gap leaves a transaction without a change token, or names the client in it. An upload's token never does that.
    const isFromGap = changeToken === undefined || readClientTag(changeToken) !== undefined;
    const needed = isFromGap ? neededPartOf(token, "confirmation") : token;
    const isCovered = (await coversToken(context, changeToken ?? needed, 0)) || (await coversToken(context, needed, 0));
    lacks.push(!isCovered && !isForeign(token, context.replica.domainUuid));
  }
  return lacks;
};
