import type { StampedAhead } from "../api/replica-status.js";
import { localTimeText } from "../runtime/local-time.js";

/** Times are in microseconds since the Unix epoch. */
export interface StampsView {
  readonly nowMicros: number;
  /** The largest accepted difference between two clocks, or between a change and the clock. */
  readonly skewMicros: number;
  /** This node's newest change. */
  readonly ownMicros: number;
  /** The newest of its changes that a partner may have. */
  readonly sharedMicros: number;
  /** The newest change by other nodes. */
  readonly othersMicros: number;
  readonly partnerClocksMicros: readonly number[];
  readonly hasWriters: boolean;
}

/** Whether this node has changes that partners refuse as too far ahead, and what resolves it. */
export type StampsAhead =
  | { readonly kind: "none" }
  /** Only this node has them, and its clock is confirmed, or no partner could confirm it: the node restamps them. */
  | { readonly kind: "restampable"; readonly untilMicros: number; readonly isConfirmed: boolean }
  | { readonly kind: "unconfirmed"; readonly untilMicros: number }
  /** A partner's clock is ahead of this node's: the changes may be right, and this clock wrong. */
  | { readonly kind: "clock-behind"; readonly untilMicros: number; readonly partnerMicros: number }
  /** Other nodes have them, or this node has such changes by others. */
  | { readonly kind: "shared"; readonly untilMicros: number };

/**
 * Pure. Model, section 1.
 *
 * One agreeing clock confirms this one unless another is ahead: a partner with an empty battery must not cast doubt on
 * a right clock, but one that is ahead may be right. A node that only supplies has no partner to ask, and trusts its
 * own clock.
 */
export const stampsAhead = (view: StampsView): StampsAhead => {
  const { nowMicros, skewMicros, ownMicros, sharedMicros, othersMicros, partnerClocksMicros, hasWriters } = view;
  const limitMicros = nowMicros + skewMicros;
  const untilMicros = Math.max(ownMicros, othersMicros);
  if (untilMicros <= limitMicros) return { kind: "none" };
  const newestMicros = Math.max(0, ...partnerClocksMicros);
  if (newestMicros > limitMicros) return { kind: "clock-behind", untilMicros, partnerMicros: newestMicros };
  if (Math.max(sharedMicros, othersMicros) > limitMicros) return { kind: "shared", untilMicros };
  const isConfirmed = newestMicros >= nowMicros - skewMicros;
  return isConfirmed || !hasWriters
    ? { kind: "restampable", untilMicros, isConfirmed }
    : { kind: "unconfirmed", untilMicros };
};

const DAY_MICROS = 86_400_000_000;

export const describeStampsAhead = (ahead: Exclude<StampsAhead, { kind: "none" }>, nowMicros: number): StampedAhead => {
  const { untilMicros } = ahead;
  const until = localTimeText(untilMicros);
  const stamped = `this node has changes that are stamped up to ${until}, and its clock shows ${localTimeText(nowMicros)}`;
  const refused = "partners take nothing from it before then";
  switch (ahead.kind) {
    case "restampable":
      return {
        untilMicros,
        mendedBy: "itself",
        message: `${stamped}: ${refused}`,
        remedy: "nothing: this node gives them the right time by itself, with the next connection",
      };
    case "unconfirmed":
      return {
        untilMicros,
        mendedBy: "clocks",
        message: `${stamped}: ${refused}, and no partner that may write here has confirmed this clock`,
        remedy:
          "check this node's clock; it gives the changes the right time by itself once a partner of type mutual-pull or pull is connected whose clock agrees",
      };
    case "clock-behind":
      return {
        untilMicros,
        mendedBy: "clocks",
        message: `${stamped}, while that of a partner shows ${localTimeText(ahead.partnerMicros)}`,
        remedy: "set the clock that is wrong: no change gets another time before they agree",
      };
    case "shared": {
      const days = Math.ceil((untilMicros - nowMicros) / DAY_MICROS);
      return {
        untilMicros,
        mendedBy: "time",
        message: `${stamped}; other nodes have such changes, too, so that this one cannot give them another time: a node without them takes nothing from here before then`,
        remedy: `check this node's clock; if it is right, wait until ${until}, or let every node that does not have them accept clocks that are ${days} days ahead until then (max_clock_skew = "${days}d", in a program clockSkewMaxMs); nothing is lost meanwhile`,
      };
    }
  }
};
