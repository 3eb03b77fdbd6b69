import { differingRows, type Ruv, seenIn, type Uuid } from "@concordat/crdt";
import { hasFeature } from "@concordat/protocol";
import { LIVE_DEFAULTS } from "../../api/live-settings.js";
import type { PartnerOptions } from "../../api/partner.js";
import type { LinkState } from "../../api/replica-status.js";
import type { BackgroundJob, Locked } from "../../database/background-job.js";
import type { Database } from "../../database/database.js";
import { LAST_COMPARISON } from "../../database/last-comparison.js";
import { formatUuids, isRecovered, keepLosses, newLoss, type StoredLoss, withLoss } from "../../database/losses.js";
import { entriesText } from "../../runtime/entries-text.js";
import { converse, type SessionContext } from "../session/session.js";
import { EntryComparison, type Finding } from "./compare-entries.js";
import { type SeenEntry, sameDigest } from "./explain-difference.js";

/** The longest time between two steps, and so between finding a difference and confirming it. */
const STEP_MS_MAX = 600_000;
/** The rest after each slice, which limits a comparison to about 2,500 entries per second. */
const REST_MS = 50;
const DIFFERENCES_MAX = 100;

interface ComparisonContext extends SessionContext {
  /** Returns the full nodes that this node pulls from, and that are not paused. */
  readonly suppliers: () => readonly { readonly options: PartnerOptions; readonly state: LinkState }[];
}

/**
 * Compares a full node with one of its partners every day, and soon after its database has been replaced. Equal version
 * vectors prove equal data only if no node has forked, lied or lost a write, so this job reads the entries themselves.
 * See ./README.md.
 */
export class ComparisonJob implements BackgroundJob {
  readonly needs = "copy";
  /** A comparison starts over after a failure, so an unreliable link must not keep both nodes reading. */
  readonly retryBounds = { firstMs: STEP_MS_MAX, longestMs: 36 * STEP_MS_MAX };
  #steppedAtMs: number;
  /** The differences that await their confirmation, by the partner's origin. */
  readonly #suspects = new Map<string, readonly Finding[]>();
  /** The partner whose turn came last in this process. */
  #lastOrigin: string | undefined;

  constructor(private readonly context: ComparisonContext) {
    this.#steppedAtMs = context.clock.monotonicMs();
  }

  dueAtMs(): number | undefined {
    const { database, suppliers } = this.context;
    if (this.#intervalMs === 0 || database().site || suppliers().length === 0) return undefined;
    return this.#steppedAtMs + Math.min(STEP_MS_MAX, this.#intervalMs / 2);
  }

  async step(locked: Locked): Promise<void> {
    const { clock, database, suppliers } = this.context;
    const compared = database();
    const ifCurrent: Locked = (work) => locked(async (current) => (current === compared ? work(current) : undefined));
    const partners = suppliers().flatMap(({ options, state }) => (state === "in-sync" ? [options] : []));
    try {
      for (const partner of partners) {
        await this.#confirmSuspects(partner, ifCurrent);
        await this.#reviewLoss(partner, ifCurrent);
      }
      const next = this.#isDue(compared) ? this.#takeTurn(compared, partners) : undefined;
      if (next) await this.#compareAll(next, ifCurrent);
    } finally {
      this.#steppedAtMs = clock.monotonicMs();
    }
  }

  onFailure(message: string): void {
    this.context.log.info("comparison_failed", `Could not finish the comparison with a partner: ${message}`);
  }

  get #intervalMs(): number {
    return this.context.live().comparisonIntervalMs ?? LIVE_DEFAULTS.comparisonIntervalMs;
  }

  #isDue({ lastComparison: last }: Database): boolean {
    // The suspects of an earlier process have to be found again.
    if (last === undefined || (last.hasSuspects && this.#lastOrigin === undefined)) return true;
    return Math.abs(this.context.clock.wallMicros() - last.atMicros) >= this.#intervalMs * 1_000;
  }

  #takeTurn({ lastComparison }: Database, partners: readonly PartnerOptions[]): PartnerOptions | undefined {
    const last = this.#lastOrigin ?? lastComparison?.origin ?? "";
    const sorted = partners.toSorted((one, other) => (one.origin < other.origin ? -1 : 1));
    const next = sorted.find(({ origin }) => origin > last) ?? sorted[0];
    this.#lastOrigin = next?.origin ?? this.#lastOrigin;
    return next;
  }

  async #compareAll(partner: PartnerOptions, locked: Locked): Promise<void> {
    const { clock, closing, log, suppliers } = this.context;
    const { origin } = partner;
    const rest = async (): Promise<void> => {
      await clock.sleep(REST_MS, closing);
      if (!suppliers().some(({ options }) => options.origin === origin))
        throw new Error(`Replication with ${origin} has been stopped.`);
    };
    const findings = await this.#compare(partner, true, (comparison) => comparison.runInSlices(rest));
    if (findings === undefined) return;
    await locked(async (current) => {
      const last = { origin, atMicros: clock.wallMicros(), hasSuspects: findings.length > 0 };
      this.#suspects.set(origin, findings);
      await current.store.commit({ operations: [LAST_COMPARISON.write(last)] });
      current.lastComparison = last;
      log.debug("comparison_done", `Compared all entries with ${origin}.`, { origin, suspects: findings.length });
    });
  }

  async #confirmSuspects(partner: PartnerOptions, locked: Locked): Promise<void> {
    const { database, log } = this.context;
    const { origin } = partner;
    const suspects = this.#suspects.get(origin) ?? [];
    if (suspects.length === 0 || findOpenLoss(database(), origin)) return;
    const findings = (await this.#compare(partner, true, (comparison) => comparison.runFor(uuidsOf(suspects)))) ?? [];
    const uuids = uuidsOf(findings.filter((now) => suspects.some((before) => confirms(now, before))));
    if (uuids.length > 0)
      await locked(async (current) => {
        const loss = { ...newLoss(this.context, describeDifference(origin, uuids)), uuids, differsFrom: origin };
        await keepLosses(current, withLoss(current.losses, loss));
        log.warn("data_differs", loss.message, { id: loss.id, origin, uuids });
      });
    this.#suspects.set(origin, uuids.length > 0 ? [] : findings);
  }

  /** Ends a reported difference once its entries are the same on both nodes. */
  async #reviewLoss(partner: PartnerOptions, locked: Locked): Promise<void> {
    const loss = findOpenLoss(this.context.database(), partner.origin);
    const findings = loss && (await this.#compare(partner, false, (comparison) => comparison.runFor(loss.uuids)));
    if (!findings?.every(({ difference }) => difference.explained === "purged")) return;
    await locked((current) =>
      keepLosses(
        current,
        current.losses.map((one) => (one.id === loss?.id ? { ...one, awaited: [] } : one)),
      ),
    );
  }

  /** Returns `undefined` if the partner cannot be compared. */
  #compare(
    partner: PartnerOptions,
    skipsExplained: boolean,
    run: (comparison: EntryComparison) => Promise<readonly Finding[]>,
  ): Promise<readonly Finding[] | undefined> {
    const { context } = this;
    return converse(context, partner, context.closing, async (session) => {
      const { supplier } = session;
      if (supplier.domainUuid !== context.database().domainUuid || !hasFeature(supplier, "digest")) return undefined;
      return run(new EntryComparison({ ...context, ...session, differencesMax: DIFFERENCES_MAX, skipsExplained }));
    });
  }
}

/**
 * Returns whether an entry is still the same on each side, although each side has since received everything that the
 * other side had. Replication will then never end the difference, whatever has caused it.
 */
const confirms = (now: Finding, before: Finding): boolean =>
  now.difference.uuid === before.difference.uuid &&
  isUnchanged(now.here, before.here) &&
  isUnchanged(now.there, before.there) &&
  covers(now.here.ruv, before.there.ruv) &&
  covers(now.there.ruv, before.here.ruv);

const isUnchanged = ({ entry }: SeenEntry, { entry: before }: SeenEntry): boolean =>
  entry === before || sameDigest(entry?.digest, before?.digest);

const covers = (ruv: Ruv, other: Ruv): boolean =>
  [...differingRows(other, ruv)].every(([server, { seen }]) => seen <= seenIn(ruv)(server));

const uuidsOf = (findings: readonly Finding[]): Uuid[] => findings.map(({ difference }) => difference.uuid);

const findOpenLoss = ({ losses, state }: Database, origin: string): StoredLoss | undefined =>
  losses.find((loss) => loss.differsFrom === origin && !loss.isAcknowledged && !isRecovered(loss, state.ruv));

const describeDifference = (origin: string, uuids: readonly Uuid[]): string => {
  const count = `${uuids.length < DIFFERENCES_MAX ? "" : "at least "}${entriesText(uuids.length)}`;
  return `This node and ${origin} have received the same changes, but differ in ${count}.${formatUuids("Different", uuids)}`;
};
