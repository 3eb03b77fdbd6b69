import { isCaller, isReachable } from "./caller.js";
import type { MemberKey } from "./member-key.js";
import type { Member } from "./members.js";

/** The largest cluster in which every member pulls from every other member. */
const MESH_MAX = 5;

/**
 * The number of nodes that an outbound-only node stays connected to. With two connections, losing one does not
 * interrupt replication.
 */
const CALLED = 2;

/**
 * Returns whether the reachable members form a full mesh, in which each member always pulls from all other members
 * except readers.
 */
export const isMesh = (members: readonly Member[]): boolean => members.filter(isReachable).length <= MESH_MAX;

/**
 * Returns the members that `self` pulls from. Read-only members are never included. `canReach` returns whether a member
 * has responded recently.
 *
 * Up to five members form a full mesh. A larger cluster forms a ring, ordered by key. Each member pulls from the next
 * member that it can reach and from two more distant members, so that a change crosses fifty nodes in about nine hops.
 * In each `round`, it also pulls from one additional member, cycling through all of them. Without that, a partial
 * network failure could split the ring into two halves whose only working link is never used.
 *
 * An outbound-only node pulls from the first two members that it can reach, and those members pull from it.
 */
export const pullPartners = (
  members: readonly Member[],
  self: MemberKey,
  canReach: (key: MemberKey) => boolean,
  round: number,
): readonly Member[] => {
  const others = suppliersAfter(members, self);
  if (isCaller(members.find(({ key }) => key === self)?.origin)) {
    const reached = others.filter(({ key }) => canReach(key));
    return (reached.length > 0 ? reached : others).slice(0, CALLED);
  }
  if (others.length < MESH_MAX) return others;
  const step = Math.round(Math.cbrt(others.length + 1));
  const chosen = new Set<Member>();
  for (const distance of [1, step, step * step]) {
    const next = [...others.slice(distance - 1), ...others.slice(0, distance - 1)].find(
      (other) => !chosen.has(other) && canReach(other.key),
    );
    if (next !== undefined) chosen.add(next);
  }
  chosen.add(others[round % others.length] as Member);
  return [...chosen];
};

/** Returns the members that `self` can pull from, in key order, starting after its own key. */
export const suppliersAfter = (members: readonly Member[], self: MemberKey): readonly Member[] => {
  const ring = members.filter((one) => one.key === self || isSupplier(one)).sort((a, b) => (a.key < b.key ? -1 : 1));
  const place = ring.findIndex(({ key }) => key === self);
  return [...ring.slice(place + 1), ...ring.slice(0, Math.max(place, 0))];
};

const isSupplier = (member: Member): boolean => member.role !== "reader" && isReachable(member);

/**
 * Returns the members that `self` always pulls from while it can reach them. Unlike `pullPartners`, the result changes
 * only with the membership. It includes the outbound-only members that prefer `self`.
 */
export const plannedPartners = (members: readonly Member[], self: MemberKey): readonly Member[] => {
  const callers = members.filter(({ origin, site }) => site === undefined && isCaller(origin));
  return [...regularSuppliers(members, self), ...callers.filter(({ key }) => pullsRegularly(members, key, self))];
};

/** Returns the members that always pull from `self` while they can reach it, except for outbound-only members. */
export const regularConsumers = (members: readonly Member[], self: MemberKey): readonly Member[] => {
  const reachable = members.filter(isReachable);
  return reachable.filter(({ key }) => pullsRegularly(reachable, key, self));
};

/**
 * Returns the members that `self` pulls from in every round, if all members respond. The additional member of the first
 * round is the next member in the ring, which is a regular supplier anyway.
 */
export const regularSuppliers = (members: readonly Member[], self: MemberKey): readonly Member[] =>
  pullPartners(members, self, () => true, 0);

const pullsRegularly = (members: readonly Member[], consumer: MemberKey, supplier: MemberKey): boolean =>
  regularSuppliers(members, consumer).some(({ key }) => key === supplier);
