// The application's side of subscriptions, which the route calls.
import type { Kinds } from "@concordat/replica";
import type { Rights as RouteRights } from "@concordat/sync";
import type { Rights } from "../model/rights.js";
import type { Subscriptions } from "../model/subscription-model.js";
import type { AllKindCalls } from "./kind-calls.js";

/** Divides a user's rights into grants with the same permissions, one of which sends only subscribed entries. */
export const withGrantOnDemand = (rights: Rights, { onDemand }: Subscriptions): Omit<RouteRights<Kinds>, "user"> => {
  if (onDemand.areas.length === 0) return rights;
  const within = (isKept: (area: string) => boolean): Rights => ({
    ...rights,
    reads: rights.reads.filter(isKept),
    writes: rights.writes.filter(isKept),
  });
  const distant = within((area) => onDemand.areas.includes(area));
  const wholeKinds = rights.kinds.filter((kind) => !onDemand.kinds.includes(kind));
  return {
    ...within((area) => !onDemand.areas.includes(area)),
    grants: [{ ...distant, onDemand: true }, ...(wholeKinds.length > 0 ? [{ ...distant, kinds: wholeKinds }] : [])],
  };
};

/** Returns the result of `subscriptionsOf`. */
export const querySubscriptions = async (kinds: AllKindCalls, { opened, status }: Subscriptions): Promise<string[]> => {
  const followed = status === undefined ? [] : (await kinds.order.query({ where: { status } })).entries;
  return [...opened, ...followed.map(({ uuid }) => uuid)];
};
