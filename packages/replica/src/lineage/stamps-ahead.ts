import type { StampedAhead } from "../api/replica-status.js";
import { localTimeText } from "../runtime/local-time.js";

/** The inputs to `stampsAhead`. Times are in microseconds since the Unix epoch. */
export interface StampsView {
  readonly nowMicros: number;
  /** The largest accepted difference between two clocks, or between a change and the clock. */
  readonly skewMicros: number;
  /** The time of this node's newest change. */
  readonly ownMicros: number;
  /** The time of the newest local change that a partner may have. */
  readonly sharedMicros: number;
  /** The time of the newest change by any other node. */
  readonly othersMicros: number;
  readonly partnerClocksMicros: readonly number[];
  /** The origins of the sites whose clocks are so far ahead of this node's that they would accept its changes. */
  readonly sitesAhead?: readonly string[];
  /** The origins of the sites that have been sent changes whose timestamps are now in the future. */
  readonly sitesSupplied?: readonly string[];
  readonly hasWriters: boolean;
}

/**
 * Whether this node has changes that are dated so far in the future that partners reject them, and how that can be
 * fixed.
 */
export type StampsAhead =
  | { readonly kind: "none" }
  /**
   * Only this node has the changes, and its clock is confirmed or has no partner to confirm it. The node corrects the
   * timestamps.
   */
  | { readonly kind: "restampable"; readonly untilMicros: number; readonly isConfirmed: boolean }
  | { readonly kind: "unconfirmed"; readonly untilMicros: number }
  /** A partner's clock is ahead of this node's, so the timestamps may be right and this node's clock wrong. */
  | { readonly kind: "clock-behind"; readonly untilMicros: number; readonly partnerMicros: number }
  /** The clocks of these sites accept the timestamps, so the sites may have the changes. */
  | { readonly kind: "sites-ahead"; readonly untilMicros: number; readonly sites: readonly string[] }
  /** Other nodes have the changes too, or this node has received such changes from others. */
  | { readonly kind: "shared"; readonly untilMicros: number; readonly sites?: readonly string[] };

/**
 * Classifies the future timestamps of a node. See ./README.md.
 *
 * One partner with a matching clock confirms this node's clock, unless another partner is ahead. A partner whose clock
 * is behind, for example because of a dead battery, is ignored. A partner whose clock is ahead is not ignored, because
 * its clock may be the correct one. A node that never pulls has no partner to compare with, and trusts its own clock.
 *
 * A site never confirms this node's clock, but it can prevent a correction. The record of what was sent to the site may
 * have been lost in a crash, and the site's edits would no longer apply to an entry whose creation was restamped.
 */
export const stampsAhead = (view: StampsView): StampsAhead => {
  const { nowMicros, skewMicros, ownMicros, sharedMicros, othersMicros, partnerClocksMicros, hasWriters } = view;
  const limitMicros = nowMicros + skewMicros;
  const untilMicros = Math.max(ownMicros, othersMicros);
  if (untilMicros <= limitMicros) return { kind: "none" };
  const newestMicros = Math.max(0, ...partnerClocksMicros);
  if (newestMicros > limitMicros) return { kind: "clock-behind", untilMicros, partnerMicros: newestMicros };
  const sites = [...new Set([...(view.sitesAhead ?? []), ...(view.sitesSupplied ?? [])])];
  if (Math.max(sharedMicros, othersMicros) > limitMicros)
    return { kind: "shared", untilMicros, ...(sites.length > 0 && { sites }) };
  if (view.sitesAhead?.length) return { kind: "sites-ahead", untilMicros, sites: view.sitesAhead };
  const isConfirmed = newestMicros >= nowMicros - skewMicros;
  return isConfirmed || !hasWriters
    ? { kind: "restampable", untilMicros, isConfirmed }
    : { kind: "unconfirmed", untilMicros };
};

const DAY_MICROS = 86_400_000_000;

/** A clock that shows a time before 2020 has been reset, usually because of a dead battery. */
const RESET_CLOCK_MICROS = 1_577_836_800_000_000;

/** A hub can have thousands of sites, and all of them are ahead if the hub's own clock is behind. */
const SITES_NAMED_MAX = 3;

const sitesText = (origins: readonly string[]): string => {
  const named = `the ${origins.length === 1 ? "site" : "sites"} ${origins.slice(0, SITES_NAMED_MAX).join(", ")}`;
  return origins.length > SITES_NAMED_MAX ? `${named} and ${origins.length - SITES_NAMED_MAX} more` : named;
};

export const describeStampsAhead = (ahead: Exclude<StampsAhead, { kind: "none" }>, nowMicros: number): StampedAhead => {
  const { untilMicros } = ahead;
  const until = localTimeText(untilMicros);
  const stamped = `This node has changes with timestamps up to ${until}, but its clock shows ${localTimeText(nowMicros)}.`;
  const refused = "Partners reject its changes until then.";
  switch (ahead.kind) {
    case "restampable":
      return {
        untilMicros,
        mendedBy: "itself",
        message: `${stamped} ${refused}`,
        remedy: "No action is needed. This node corrects the timestamps automatically at the next connection.",
      };
    case "unconfirmed":
      return {
        untilMicros,
        mendedBy: "clocks",
        message: `${stamped} ${refused} No partner that this node pulls from has confirmed its clock.`,
        remedy:
          "Check this node's clock. The timestamps are corrected automatically once a mutual-pull or pull partner with a matching clock is connected.",
      };
    case "clock-behind":
      return {
        untilMicros,
        mendedBy: "clocks",
        message: `${stamped} A partner's clock shows ${localTimeText(ahead.partnerMicros)}.`,
        remedy: "Correct whichever clock is wrong. No timestamps are changed until the clocks agree.",
      };
    case "sites-ahead":
      return {
        untilMicros,
        mendedBy: "clocks",
        message: `${stamped} The timestamps are not corrected, because the clock is at least as far ahead on ${sitesText(ahead.sites)}, which may already have the changes.`,
        remedy: `Check this node's clock. If it is correct, correct the clock on ${sitesText(ahead.sites)}. The timestamps are corrected automatically once every such site has reconnected or has been removed.`,
      };
    case "shared": {
      if (nowMicros < RESET_CLOCK_MICROS)
        return { untilMicros, mendedBy: "clocks", message: stamped, remedy: "Correct this node's clock." };
      const sites = ahead.sites
        ? ` The timestamps were acceptable to ${sitesText(ahead.sites)}, so check the clock there too.`
        : "";
      const days = Math.ceil((untilMicros - nowMicros) / DAY_MICROS);
      return {
        untilMicros,
        mendedBy: "time",
        message: `${stamped} The timestamps cannot be corrected, because other nodes already have such changes. Nodes that do not have them reject this node's changes until then.${sites}`,
        remedy: `Check this node's clock. If it is correct, wait until ${until}. Alternatively, set max_clock_skew = "${days}d" (clockSkewMaxMs in the library) until then on every node that lacks these changes. No data is lost in the meantime.`,
      };
    }
  }
};
