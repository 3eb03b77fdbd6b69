import type { Replica } from "../api/replica.js";

/** The method behind `actingAs`. It is the same in every release, so it is not one of the replica's internals. */
export interface ActorViews<R> {
  actingAs(actor: string): R;
}

/**
 * Returns a view of `replica` that attributes its writes to `actor` in the history, instead of to `app`. The view is
 * cheap, so a server can create one for each request. Code that has access only to the view cannot replace the actor.
 * It can only append to the actor's name, using the `by` option or another `actingAs` call.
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
  (replica as R & ActorViews<R>).actingAs(actor);
