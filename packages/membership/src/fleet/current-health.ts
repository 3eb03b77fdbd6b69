import { isOfConnection, isTransient, type ReportedCondition, type SiteHealth } from "./site-health.js";

/** A site's latest health report, excluding conditions that the full nodes have observed to be resolved. */
export interface CurrentHealth extends SiteHealth {
  /** When a full node received the report, in milliseconds since the Unix epoch on that node's clock. */
  readonly atMs: number;
  /**
   * How far the site's clock was ahead of the full node's clock. The value is negative if the site's clock was behind.
   */
  readonly clockAheadMs: number | undefined;
}

interface ReceivedReport {
  readonly atMs: number;
  readonly health: SiteHealth;
  readonly clockAheadMs?: number | undefined;
}

/**
 * A site with a broken link sends a report at least every eight minutes. After this long without a report, the site is
 * considered offline.
 */
export const REPORT_FRESH_MS = 600_000;

/** The local state that a full node uses to evaluate a site's report. */
interface Judgement {
  readonly isOnline: boolean;
  readonly hasAdministrator: boolean;
  readonly nowMs: number;
}

/**
 * Checks a site's report against the site's state as observed by the full nodes. All status output about a site is
 * based on this result.
 *
 * A local problem, such as a full disk, remains listed until the site reports that the problem is resolved.
 */
export const currentHealth = (
  { atMs, clockAheadMs, health }: ReceivedReport,
  { hasAdministrator, isOnline, nowMs }: Judgement,
): CurrentHealth => {
  const stillHolds = ({ code }: ReportedCondition): boolean => {
    if (!isTransient(code)) return true;
    return isOnline ? !isOfConnection(code) : nowMs - atMs < REPORT_FRESH_MS;
  };
  // These conditions affect the whole cluster, so they are not attributed to a single site. However, once the full
  // nodes have a new administrator, each site still has to approve that administrator.
  const isOfCluster = ({ code }: ReportedCondition): boolean =>
    code === "backup-missing" || (code === "administrator-missing" && !hasAdministrator);
  const conditions = health.conditions
    .filter(stillHolds)
    .map((one): ReportedCondition => (isOfCluster(one) ? { ...one, severity: "note" } : one));
  return { ...health, conditions, atMs, clockAheadMs };
};
