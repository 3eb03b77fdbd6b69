import type { Certificate } from "@concordat/identity";

const DAY_MS = 86_400_000;

/** The time allowed for offline partners to receive a successor certificate. */
export const OVERLAP_MS = 14 * DAY_MS;

/** The minimum remaining validity of the current certificate when the node switches to its successor. */
const MARGIN_MS = DAY_MS;

/** `createIdentity` backdates a certificate's validity by this much. */
const BACKDATE_MS = 5 * 60_000;

export interface SwitchDecision {
  readonly kind: "wait" | "all-have-it" | "overlap-over";
  readonly having: readonly string[];
  readonly waitingFor: readonly string[];
  /** The deadline for switching to the successor. */
  readonly untilMs: number;
}

/**
 * Decides whether the node switches to its successor certificate now. It switches as soon as every partner accepts the
 * successor. If only some partners accept it, the node waits until 14 days after the successor was created, or until
 * one day before the current certificate expires if that is sooner.
 *
 * @param partners `elsewhere` lists the sites that do not follow this node. They never receive its announcement, and
 * learn the successor from the membership instead, so the node does not wait for them.
 */
export const decideSwitch = (
  current: Pick<Certificate, "notAfterMs">,
  successor: Pick<Certificate, "notBeforeMs">,
  partners: {
    readonly all: readonly string[];
    readonly having: ReadonlySet<string>;
    readonly elsewhere?: ReadonlySet<string>;
  },
  nowMs: number,
): SwitchDecision => {
  const untilMs = Math.min(successor.notBeforeMs + BACKDATE_MS + OVERLAP_MS, current.notAfterMs - MARGIN_MS);
  const having = partners.all.filter((origin) => partners.having.has(origin));
  const lacking = partners.all.filter((origin) => !partners.having.has(origin));
  const awaited = lacking.filter((origin) => !partners.elsewhere?.has(origin));
  // Never switch to a certificate that no partner accepts, even after the deadline.
  const waitingFor = having.length + awaited.length > 0 ? awaited : lacking;
  const isOverlapOver = nowMs >= untilMs && having.length > 0;
  const kind = waitingFor.length === 0 ? "all-have-it" : isOverlapOver ? "overlap-over" : "wait";
  return { kind, having, waitingFor, untilMs };
};

/**
 * Returns whether it is time to renew the certificate. If `renewBeforeMs` is `undefined`, the certificate is never
 * renewed.
 */
export const isRenewalDue = (
  { notAfterMs }: Pick<Certificate, "notAfterMs">,
  renewBeforeMs: number | undefined,
  nowMs: number,
): boolean => renewBeforeMs !== undefined && nowMs >= notAfterMs - renewBeforeMs;
