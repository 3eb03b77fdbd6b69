import type { LimitingNode } from "@concordat/protocol";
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

/** What a partner's version supports, according to its last hello message. */
export interface PartnerLimit {
  /** The partner's limit on the size of version vectors, if it is lower than this node's. */
  readonly serversMax?: number | undefined;
  readonly report?: LimitingNode | undefined;
  readonly enforcesFixedAreas?: true | undefined;
}

/**
 * Tracks the maximum number of servers that each partner supports in a version vector. The limits of nodes that are
 * reachable through partners are tracked too. The limits are persisted, because a node chooses its writer UUID at
 * startup, before any partner has connected.
 */
export class PartnerLimits {
  readonly #byOrigin = new Map<string, PartnerLimit>();
  #limiting: readonly LimitingNode[] | undefined;
  #isStored = true;

  static async read(snapshot: Snapshot): Promise<PartnerLimits> {
    const limits = new PartnerLimits();
    for (const [origin, report] of (await PARTNER_REPORTS.read(snapshot)) ?? [])
      limits.#byOrigin.set(origin, { report });
    for (const [origin, serversMax] of (await LOWER_LIMITS.read(snapshot)) ?? [])
      limits.#byOrigin.set(origin, { serversMax });
    for (const origin of (await ENFORCING_PARTNERS.read(snapshot)) ?? [])
      limits.#byOrigin.set(origin, { ...limits.#byOrigin.get(origin), enforcesFixedAreas: true });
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
    for (const [origin, { enforcesFixedAreas, report, serversMax }] of this.#byOrigin) {
      if (enforcesFixedAreas) enforcing.push(origin);
      if (serversMax) lower.push([origin, serversMax]);
      else reports.push(report ? [origin, report] : [origin]);
    }
    return [
      LOWER_LIMITS.write(lower.length === 0 ? undefined : lower),
      PARTNER_REPORTS.write(reports.length === 0 ? undefined : reports),
      ENFORCING_PARTNERS.write(enforcing.length === 0 ? undefined : enforcing),
    ];
  }
}
