import { type LimitingNode, PAGED_SERVERS_MAX } from "@concordat/protocol";
import type { Operation, Snapshot } from "@concordat/storage";
import { jsonRow } from "./meta.js";

/** The partners that support fewer servers than this node. Earlier versions read this row too. */
export const LOWER_LIMITS = jsonRow<readonly (readonly [origin: string, serversMax: number])[]>("partner-limits");

/**
 * The partners that are not in `LOWER_LIMITS`. If such a partner has reported a node with a lower limit, the report is
 * stored too.
 */
export const PARTNER_REPORTS =
  jsonRow<readonly (readonly [origin: string, report?: LimitingNode])[]>("partner-reports");

/** The full nodes among the partners that enforce fixed areas. */
export const ENFORCING_PARTNERS = jsonRow<readonly string[]>("partners-with-fixed-areas");

/** The partners that read compact counters. Earlier versions must not see these partners' reports. */
export const COUNTER_PARTNERS = jsonRow<readonly (readonly [origin: string, CounterSupport])[]>(
  "partners-with-compact-counters",
);

/** What is known about a partner that reads compact counters. */
export interface CounterSupport {
  /** A node behind the partner that does not read them. */
  readonly report?: LimitingNode | undefined;
  /** Set if the partner is a site that has the setting, and this node did not have it. */
  readonly isAhead?: true | undefined;
}

/** What a partner's version supports, according to its last hello message. */
export interface PartnerLimit {
  /** The partner's limit on the size of version vectors, if it is lower than this node's. */
  readonly serversMax?: number | undefined;
  readonly report?: LimitingNode | undefined;
  readonly enforcesFixedAreas?: true | undefined;
  readonly compactCounters?: CounterSupport | undefined;
}

/**
 * Tracks the maximum number of servers that each partner supports in a version vector. The limits of nodes that are
 * reachable through partners are tracked too. The limits are persisted, because a node chooses its writer UUID at
 * startup, before any partner has connected.
 */
export class PartnerLimits {
  readonly #byOrigin = new Map<string, PartnerLimit>();
  #limiting: readonly LimitingNode[] | undefined;
  #withoutCompactCounters: readonly LimitingNode[] | undefined;
  #isStored = true;

  static async read(snapshot: Snapshot): Promise<PartnerLimits> {
    const limits = new PartnerLimits();
    for (const [origin, report] of (await PARTNER_REPORTS.read(snapshot)) ?? [])
      limits.#byOrigin.set(origin, { report });
    for (const [origin, serversMax] of (await LOWER_LIMITS.read(snapshot)) ?? [])
      limits.#byOrigin.set(origin, { serversMax });
    for (const origin of (await ENFORCING_PARTNERS.read(snapshot)) ?? [])
      limits.#byOrigin.set(origin, { ...limits.#byOrigin.get(origin), enforcesFixedAreas: true });
    for (const [origin, compactCounters] of (await COUNTER_PARTNERS.read(snapshot)) ?? [])
      limits.#byOrigin.set(origin, { ...limits.#byOrigin.get(origin), compactCounters });
    return limits;
  }

  /** The partners that this node has met, except for the full nodes that enforce fixed areas. */
  get ignoringFixedAreas(): readonly string[] {
    return [...this.#byOrigin.keys()].filter((origin) => !this.#byOrigin.get(origin)?.enforcesFixedAreas);
  }

  /**
   * The known nodes with lower limits than this node's. They are sorted by limit and then by distance, lowest first.
   */
  get limiting(): readonly LimitingNode[] {
    this.#limiting ??= [...this.#byOrigin]
      .flatMap(([origin, { report, serversMax }]) => (serversMax ? { origin, serversMax, via: [] } : (report ?? [])))
      .sort((one, other) => one.serversMax - other.serversMax || one.via.length - other.via.length);
    return this.#limiting;
  }

  /** The known nodes that cannot read compact counters, nearest first. They include the nodes with lower limits. */
  get withoutCompactCounters(): readonly LimitingNode[] {
    this.#withoutCompactCounters ??= [...this.#byOrigin]
      .flatMap(([origin, { compactCounters, report }]) =>
        compactCounters
          ? (report ?? compactCounters.report ?? [])
          : { origin, serversMax: PAGED_SERVERS_MAX, lacks: "compact-counters", via: [] },
      )
      .sort((one, other) => one.via.length - other.via.length);
    return this.#withoutCompactCounters;
  }

  /** The sites that had compact counters when this node did not have them. */
  get sitesAhead(): readonly string[] {
    const origins: string[] = [];
    for (const [origin, { compactCounters }] of this.#byOrigin) if (compactCounters?.isAhead) origins.push(origin);
    return origins;
  }

  /** Returns whether the partner at `origin` has sent a hello since this node began tracking raised limits. */
  has(origin: string): boolean {
    return this.#byOrigin.has(origin);
  }

  /** Records the limit from a partner's hello message. Pass `undefined` to remove the partner. */
  observe(origin: string, limit: PartnerLimit | undefined): void {
    if (JSON.stringify(this.#byOrigin.get(origin)) === JSON.stringify(limit)) return;
    if (limit === undefined) this.#byOrigin.delete(origin);
    else this.#byOrigin.set(origin, limit);
    this.#limiting = undefined;
    this.#withoutCompactCounters = undefined;
    this.#isStored = false;
  }

  /** Removes the stored limit of every origin for which `isKept` returns false. */
  forget(isKept: (origin: string) => boolean): void {
    for (const origin of this.#byOrigin.keys()) if (!isKept(origin)) this.observe(origin, undefined);
  }

  takeOperations(): Operation[] {
    if (this.#isStored) return [];
    this.#isStored = true;
    const lower: [string, number][] = [];
    const reports: [string, LimitingNode?][] = [];
    const enforcing: string[] = [];
    const counting: [string, CounterSupport][] = [];
    for (const [origin, { compactCounters, enforcesFixedAreas, report, serversMax }] of this.#byOrigin) {
      if (compactCounters) counting.push([origin, compactCounters]);
      if (enforcesFixedAreas) enforcing.push(origin);
      if (serversMax) lower.push([origin, serversMax]);
      else reports.push(report ? [origin, report] : [origin]);
    }
    return [
      LOWER_LIMITS.write(lower.length === 0 ? undefined : lower),
      PARTNER_REPORTS.write(reports.length === 0 ? undefined : reports),
      ENFORCING_PARTNERS.write(enforcing.length === 0 ? undefined : enforcing),
      COUNTER_PARTNERS.write(counting.length === 0 ? undefined : counting),
    ];
  }
}
