import type { SeenMember } from "@concordat/membership";

/** A new certificate is backdated by this much, so a member whose clock is within this range accepts it. */
const TOLERANCE_MS = 300_000;

/**
 * Compares this node's clock with the reports of the other members. A clock that shows a time before the node joined is
 * always wrong, because a power cut can reset the clocks of several machines to the same date.
 */
export const clockTrust = (members: readonly SeenMember[], nowMs: number): "wrong" | "unconfirmed" | "confirmed" => {
  if (members.some(({ isSelf, joinedAtMs }) => isSelf && nowMs < joinedAtMs - TOLERANCE_MS)) return "wrong";
  const agrees = ({ isSelf, report }: SeenMember): boolean =>
    !isSelf && report !== undefined && Math.abs(report.atMs + (report.clockAheadMs ?? 0) - nowMs) < TOLERANCE_MS;
  return members.some(agrees) ? "confirmed" : "unconfirmed";
};
