import type { Operation } from "@concordat/client/protocol";
import { deleteUnseenTwin } from "@concordat/replica/internal";
import { KIND } from "@concordat/replica/portable";
import { standInFor } from "../request/entry-access.js";
import { isClaimAllowed } from "./expect-allowed.js";
import type { ConditionContext } from "./preconditions.js";

/**
 * Applies a retry's deletion of the user's own entry, which this node has never had. An unreachable node may have
 * applied the original creation, and must receive the deletion later.
 *
 * The rights and `allows` judge a stand-in, which has only the entry's kind and the area that the client names. If they
 * refuse, nothing is stored, because the original may have been rejected for the same reason. A grant's `where` is
 * not tested, because the node does not have the entry's values.
 */
export const deleteOriginal = async (context: ConditionContext, { area, kind, uuid }: Operation): Promise<void> => {
  const { rights, transaction } = context;
  if (area === undefined) return;
  const attributes = { [KIND]: kind, [rights.layout.areaAttribute]: area };
  const before = standInFor(transaction, uuid, attributes);
  if (rights.writesIn(area, kind) && (await isClaimAllowed(context, { before, after: undefined })))
    await deleteUnseenTwin(transaction, uuid, attributes);
};
