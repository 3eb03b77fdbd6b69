import { isOfConnection, isTransient, type ReportedCondition, type SiteHealth } from "./site-health.js";

/** A site's latest report about itself, without the conditions that the full nodes know to have ended. */
export interface CurrentHealth extends SiteHealth {
  /** When a full node received the report, in milliseconds since the Unix epoch on that node's clock. */
  readonly atMs: number;
  /** How far the site's clock was ahead of that node's clock. It is negative if the site's clock was behind. */
  readonly clockAheadMs: number | undefined;
  /** False if the site runs a version up to 0.5.0, which reports only the code of its worst condition. */
  readonly isDetailed: boolean;
}

interface ReceivedReport {
  readonly atMs: number;
  readonly worst?: string | undefined;
  readonly health?: SiteHealth | undefined;
  readonly clockAheadMs?: number | undefined;
}

/** A site whose link does not work reports every ten seconds. After this long without a report, it has gone offline. */
const REPORT_FRESH_MS = 60_000;

/** What the full node that judges a report knows itself. */
interface Judgement {
  readonly isOnline: boolean;
  readonly hasAdministrator: boolean;
  readonly nowMs: number;
}

/**
 * Judges a site's report against what the full nodes see of the site. Every view of a site uses this result.
 *
 * A problem of the site's own, such as a full disk, stays until the site reports that it has ended.
 */
export const currentHealth = (
  report: ReceivedReport,
  { hasAdministrator, isOnline, nowMs }: Judgement,
): CurrentHealth => {
  const { atMs, clockAheadMs, health, worst } = report;
  const stillHolds = ({ code }: ReportedCondition): boolean => {
    if (!isTransient(code)) return true;
    // An older site reports such a condition when it reconnects, and does not report its end.
    if (health === undefined) return false;
    return isOnline ? !isOfConnection(code) : nowMs - atMs < REPORT_FRESH_MS;
  };
  // Every member has these conditions at the same time, so they are no problem of one site. But once the full nodes
  // have a new administrator, each site still has to approve it.
  const isOfCluster = ({ code }: ReportedCondition): boolean =>
    code === "backup-missing" || (code === "administrator-missing" && !hasAdministrator);
  const reported = health ?? withOnlyCode(worst);
  const conditions = reported.conditions
    .filter(stillHolds)
    .map((one): ReportedCondition => (isOfCluster(one) ? { ...one, severity: "note" } : one));
  return { ...reported, conditions, atMs, clockAheadMs, isDetailed: health !== undefined };
};

const withOnlyCode = (code: string | undefined): SiteHealth => ({
  conditions: code === undefined ? [] : [{ code, severity: "degraded", message: "", remedies: [] }],
  omittedConditions: 0,
  warnings: [],
});
