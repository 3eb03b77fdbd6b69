import { formatAge, formatDuration, formatTime, zoneAt } from "../model/quantity.js";
import { useShell } from "./shell-context.js";

/** Renders a time relative to the node's clock, such as `3 min ago` or `in 12 d`. The tooltip shows the exact time. */
export const Age = ({ at }: { readonly at: string }) => {
  const { nowMs } = useShell();
  const aheadMs = Date.parse(at) - nowMs;
  return (
    <time dateTime={at} title={`${formatTime(at)} ${zoneAt(at)}`}>
      {aheadMs > JUST_NOW_MS ? `in ${formatDuration(aheadMs)}` : formatAge(at, nowMs).replace(/^now$/, "just now")}
    </time>
  );
};

/**
 * The node's time is only as recent as the last poll, so an event that has just happened can appear to be in the
 * future.
 */
const JUST_NOW_MS = 10_000;
