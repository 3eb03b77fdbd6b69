import { statfs } from "node:fs/promises";
import { isTransient, type ReportedCondition, type SiteHealth } from "@concordat/membership";
import type { LinkState, Replica, ReplicaStatus } from "@concordat/replica";
import { listRouteFaults } from "@concordat/replica/internal";
import type { NodeFindings } from "./own-report.js";

/**
 * How long a transient condition must last before the site reports it. The timer is reset whenever none of the full
 * nodes responds.
 */
const LASTING_MS = 15_000;

/** Counting reads every unsent entry, so a backlog above this size is not recounted in every membership exchange. */
const CHEAP_COUNT_MAX = 1_000;
const RECOUNT_MS = 300_000;

/** Collects the data for a site's health report. */
export class OwnHealth {
  readonly #directory: string;
  #transientSinceMs = new Map<string, number>();
  #unsent: { readonly entries: number; readonly atMs: number } | undefined;
  #current: SiteHealth | undefined;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** The result of the last `update`. */
  get current(): SiteHealth | undefined {
    return this.#current;
  }

  /**
   * Collects the site's health data. A value that cannot be read is omitted, because a failing disk must not stop the
   * report.
   *
   * @param isInTouch whether a full node responded in the last round
   */
  async update(replica: Replica, findings: NodeFindings, isInTouch: boolean): Promise<void> {
    const [disk, unsentEntries] = await Promise.all([
      statfs(this.#directory).catch(() => undefined),
      this.#countUnsent(replica).catch(() => undefined),
    ]);
    this.#current = {
      conditions: this.#lasting(findings.conditions?.() ?? replicaConditions(replica), isInTouch),
      omittedConditions: 0,
      warnings: findings.warnings?.list() ?? [],
      diskFreeBytes: disk?.blocks ? Math.min(disk.bavail * disk.bsize, Number.MAX_SAFE_INTEGER) : undefined,
      unsentEntries,
    };
  }

  /**
   * Omits transient conditions until they have lasted for `LASTING_MS`. Every reconnection causes such conditions, and
   * in a large fleet there is always a site that is reconnecting.
   */
  #lasting(conditions: readonly ReportedCondition[], isInTouch: boolean): readonly ReportedCondition[] {
    const [nowMs, before] = [Date.now(), this.#transientSinceMs];
    const transient = isInTouch ? conditions.filter(({ code }) => isTransient(code)) : [];
    this.#transientSinceMs = new Map(transient.map(({ code }) => [code, Math.min(nowMs, before.get(code) ?? nowMs)]));
    return conditions.filter(
      ({ code }) => !isTransient(code) || nowMs - (this.#transientSinceMs.get(code) ?? nowMs) >= LASTING_MS,
    );
  }

  async #countUnsent(replica: Replica): Promise<number> {
    const [before, atMs] = [this.#unsent, performance.now()];
    const isKept = before !== undefined && before.entries > CHEAP_COUNT_MAX && atMs - before.atMs < RECOUNT_MS;
    if (isKept && !replica.isSent()) return before.entries;
    const { entries } = await replica.unsent();
    this.#unsent = { entries, atMs };
    return entries;
  }
}

const WORKING: readonly LinkState[] = [
  "in-sync",
  "catching-up",
  "refreshing",
  "supply-only",
  "never-connected",
  "away",
];

/**
 * Returns the conditions for a site that was opened with `openReplica`. Such a site reports only damage, lost writes,
 * refused devices and problems with its links.
 */
const replicaConditions = (replica: Replica): readonly ReportedCondition[] => {
  const status = replica.status();
  const { holes, losses = [], salvagedAtMicros, site } = status;
  const damage = status.damage ?? holes;
  const ofDamage: ReportedCondition[] = damage
    ? [{ code: "database-damaged", severity: holes ? "degraded" : "unready", message: damage.message, remedies: [] }]
    : [];
  if (!damage && salvagedAtMicros !== undefined) {
    const message = "The database was damaged, and has been repaired. Check the disk, and then call compact().";
    ofDamage.push({ code: "disk-suspect", severity: "note", message, remedies: [] });
  }
  if (status.filesLost)
    ofDamage.unshift({ code: "files-lost", severity: "unready", message: status.filesLost, remedies: [] });
  const ofLosses = losses.map(
    ({ id, message }): ReportedCondition => ({
      code: "writes-lost",
      severity: "degraded",
      message,
      remedies: [{ steps: [{ act: "run", on: site?.follows, args: ["acknowledge-loss", id] }] }],
    }),
  );
  const ofRoutes = listRouteFaults(replica).map(({ remedy, ...fault }): ReportedCondition => {
    const step =
      typeof remedy === "string"
        ? { act: fault.code ? "make-reachable" : "edit-configuration", words: remedy }
        : { act: "run", on: site?.follows, args: remedy };
    return { code: "sync-refused", ...fault, remedies: [{ steps: [step] }] };
  });
  return [...ofDamage, ...ofLosses, ...ofRoutes, ...linkConditions(status)];
};

const linkConditions = ({ partners }: ReplicaStatus): readonly ReportedCondition[] =>
  partners
    .filter(({ state }) => !WORKING.includes(state))
    .map(({ state, message, remedy }) => ({
      code: state,
      severity: "degraded",
      message,
      remedies: remedy === undefined ? [] : [{ steps: [{ act: "decide", words: remedy }] }],
    }));
