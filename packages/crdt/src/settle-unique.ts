import { type ChangeId, compareChangeIds } from "./change-id.js";
import type { Uuid } from "./uuid.js";

/**
 * A claim to a value of a unique attribute. It consists of a live entry that has the value, and the change that wrote
 * the value.
 */
export interface UniqueClaim {
  readonly uuid: Uuid;
  readonly changeId: ChangeId;
}

/**
 * How duplicate values of a unique attribute are resolved. With `earliest`, the entry that wrote the value first keeps
 * it. With `all`, every entry loses the value.
 */
export type UniquePolicy = "earliest" | "all";

/** The outcome of resolving the claims to a unique value. */
export interface SettledClaims {
  /** The claim that keeps the value, or `undefined` if no entry keeps it. */
  readonly holder: UniqueClaim | undefined;
  /** The claims that lose, newest first. */
  readonly masked: readonly UniqueClaim[];
}

/**
 * Decides which entry keeps a unique value that several entries claim. The result does not depend on the order of the
 * claims, so all nodes reach the same decision. See ./README.md.
 *
 * @internal
 */
export const settleUnique = (claims: readonly UniqueClaim[], policy: UniquePolicy): SettledClaims => {
  const newestFirst = [...claims].sort(later);
  if (claims.length < 2) return { holder: newestFirst[0], masked: [] };
  if (policy === "all") return { holder: undefined, masked: newestFirst };
  return { holder: newestFirst.at(-1), masked: newestFirst.slice(0, -1) };
};

/** Sorts claims newest first. Claims from one transaction share a change ID, and are then ordered by UUID. */
const later = (left: UniqueClaim, right: UniqueClaim): number =>
  compareChangeIds(right.changeId, left.changeId) || (left.uuid < right.uuid ? 1 : -1);
