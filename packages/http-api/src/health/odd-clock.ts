import type { PartnerStatus, ReplicaStatus } from "@concordat/replica";
import type { Condition } from "./condition.js";
import { doing, oneWay, type Remedy } from "./remedy.js";

/**
 * Determines whose clock is wrong by comparing with the other partners' clocks. Returns `undefined` if the comparison
 * is inconclusive.
 */
const oddClock = (
  partners: readonly PartnerStatus[],
  partner: PartnerStatus,
  toleranceSeconds: number,
): "partner" | "this-node" | undefined => {
  const theirs = aheadSeconds(partner);
  if (theirs === undefined) return undefined;
  const others = partners.filter((one) => one !== partner).flatMap((one) => aheadSeconds(one) ?? []);
  const withThisNode = others.filter((ahead) => Math.abs(ahead) <= toleranceSeconds).length;
  const withPartner = others.filter((ahead) => Math.abs(ahead - theirs) <= toleranceSeconds).length;
  if (withThisNode === withPartner) return undefined;
  return withThisNode > withPartner ? "partner" : "this-node";
};

/** Returns how far the partner's clock is currently ahead of this node's. The result is negative if it is behind. */
export const aheadSeconds = ({ peer }: Pick<PartnerStatus, "peer">): number | undefined =>
  peer && (peer.clockAheadNowMicros ?? peer.clockAheadMicros) / 1_000_000;

/**
 * Appends a sentence to `message` that says which clock is wrong, and returns the remedy. `isSmall` means that the
 * clock skew is small enough for replication to work.
 */
export const clockAdvice = (
  message: string,
  { partners }: Pick<ReplicaStatus, "partners">,
  partner: PartnerStatus,
  toleranceSeconds: number,
  isSmall: boolean,
): Pick<Condition, "message" | "remedy" | "headline"> => {
  const { origin } = partner;
  const odd = oddClock(partners, partner, toleranceSeconds);
  const set = (which: string, small: string, on?: string): Remedy =>
    oneWay(doing("set-clock", isSmall ? `synchronise ${small} with NTP` : `correct the clock ${which}`, on));
  if (odd === undefined)
    return { message, remedy: set(`that is wrong, on this machine or on ${origin}`, "both machines", origin) };
  const [agreed, headline, remedy] =
    odd === "partner"
      ? ["this node", `the clock of ${origin} is wrong`, set(`of ${origin}`, origin, origin)]
      : [origin, "this node's clock is wrong", set("of this machine", "this machine")];
  return {
    message: `${message.replace(/\.?$/, ".")} The other partners agree with ${agreed}, so ${headline}.`,
    headline,
    remedy,
  };
};
