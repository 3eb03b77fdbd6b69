import type { Replica } from "./api/replica.js";
import type { ReplicaHandle } from "./replica-handle.js";

/**
 * Returns a view of `replica` that attributes its writes to `actor` in the history, instead of to `app`. The view is
 * cheap, so a server can make one for each request. Code that has only the view can append to the actor, with the
 * option `by` or with another `actingAs`, but cannot replace it.
 *
 * @throws ReplicaError `invalid_argument` unless `actor` has 1 to 500 characters and no control characters.
 *
 * @example
 * ```ts
 * import { actingAs, memoryStorage, openReplica } from "concordat";
 *
 * const replica = await openReplica({ storage: memoryStorage(), history: true });
 * await actingAs(replica, "user ann").create({ name: "Tea" });
 *
 * const { transactions } = await replica.history({ by: "user ann" });
 * console.log(transactions.length); // 1
 * ```
 */
export const actingAs = <R extends Pick<Replica, "serverUuid">>(replica: R, actor: string): R =>
  (replica as unknown as ReplicaHandle).actingAs(actor) as unknown as R;
