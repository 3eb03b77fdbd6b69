import type { Certificate } from "@concordat/identity";

const DAY_MS = 86_400_000;

/** How long absent partners have to learn of the successor. */
export const OVERLAP_MS = 14 * DAY_MS;

/** How long the current certificate must still be valid when the node changes to its successor. */
const MARGIN_MS = DAY_MS;

/** `createIdentity` makes a certificate valid from this long before its creation. */
const BACKDATE_MS = 5 * 60_000;

export interface SwitchDecision {
  readonly kind: "wait" | "all-have-it" | "overlap-over";
  readonly having: readonly string[];
  readonly waitingFor: readonly string[];
  /** The latest time at which the node changes to its successor. */
  readonly untilMs: number;
}

/**
 * Decides whether the node changes to its successor now. It does so when every partner accepts it. If only some do, it
 * waits for 14 days, but at most until a day before the current certificate expires.
 */
export const decideSwitch = (
  current: Pick<Certificate, "notAfterMs">,
  successor: Pick<Certificate, "notBeforeMs">,
  partners: { readonly all: readonly string[]; readonly having: ReadonlySet<string> },
  nowMs: number,
): SwitchDecision => {
  const untilMs = Math.min(successor.notBeforeMs + BACKDATE_MS + OVERLAP_MS, current.notAfterMs - MARGIN_MS);
  const having = partners.all.filter((origin) => partners.having.has(origin));
  const waitingFor = partners.all.filter((origin) => !partners.having.has(origin));
  // A certificate that no partner accepts is worse than the current one, whatever the clock shows.
  const isOverlapOver = nowMs >= untilMs && having.length > 0;
  const kind = waitingFor.length === 0 ? "all-have-it" : isOverlapOver ? "overlap-over" : "wait";
  return { kind, having, waitingFor, untilMs };
};

/** @param renewBeforeMs `undefined` for never */
export const isRenewalDue = (
  { notAfterMs }: Pick<Certificate, "notAfterMs">,
  renewBeforeMs: number | undefined,
  nowMs: number,
): boolean => renewBeforeMs !== undefined && nowMs >= notAfterMs - renewBeforeMs;
