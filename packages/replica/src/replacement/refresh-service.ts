import { ProtocolError } from "@concordat/protocol";
import type { RefreshOutcome } from "../api/outcomes.js";
import type { PartnerOptions } from "../api/partner.js";
import type { RefreshOptions, RefusedCopy } from "../api/replacement.js";
import type { RefreshProgress } from "../api/replica-status.js";
import { allows, damageStateOf } from "../database/damage-state.js";
import { AbortScope } from "../runtime/abort-scope.js";
import { entriesText } from "../runtime/entries-text.js";
import { type RefreshContext, type RefreshHow, refresh } from "./refresh.js";
import { refusedByPartner } from "./refusals.js";
import { BUSY } from "./replacement-lock.js";

type RefreshServiceContext = Omit<RefreshContext, "partner" | "signal" | "onAsk" | "onProgress">;

/** Returns whether a refresh was rejected only because one of the two databases is currently being replaced. */
export const isBusy = (outcome: RefreshOutcome): boolean =>
  outcome.kind === "refused" && [BUSY.reason, refusedByPartner(outcome.origin, "").reason].includes(outcome.reason);

export class RefreshService {
  /** The progress of the running refresh. It stays `undefined` while an automatic refresh is likely to be rejected. */
  progress: RefreshProgress | undefined;
  #attempt: { readonly origin: string; readonly scope: AbortScope; hasAsked: boolean } | undefined;
  /** How far the last refresh got, if it was rejected or failed for a reason other than the network. */
  #failed: { readonly origin: string; readonly entries: number } | undefined;

  constructor(private readonly context: RefreshServiceContext) {}

  /**
   * Whether an automatic refresh is running but has not requested a full copy yet. Until that request is made, partners
   * can still refresh from this node.
   */
  get isIdle(): boolean {
    return this.#attempt?.hasAsked === false;
  }

  /** The origin of the partner that an automatic refresh is copying from, if damage has destroyed entries here. */
  get repairSource(): string | undefined {
    return this.#attempt && !allows(this.context.database(), "list") ? this.#attempt.origin : undefined;
  }

  /**
   * Runs a manual refresh. It first cancels an automatic refresh that has not started copying.
   *
   * @throws ReplicaError `unknown_partner`.
   */
  async run(options: RefreshOptions): Promise<RefreshOutcome> {
    if (this.#attempt && this.progress === undefined) {
      this.#attempt.scope.abort();
      await this.context.replacing.settled();
    }
    return this.#begin(options);
  }

  /**
   * Runs an automatic refresh, which keeps the local changes or passes them to `onDiscard` first. If the refresh is
   * rejected, returns the outcome with the reason.
   */
  async runAutomatically(origin: string, signal: AbortSignal): Promise<RefusedCopy | undefined> {
    const { links, log, replacing } = this.context;
    if (replacing.isRunning) return { ...BUSY, origin, isBusy: true, isLocal: true };
    const link = links.get(origin);
    const reason = link?.record.copyReason ?? "automatic_refresh is set";
    log.info("refresh_started", `Replacing this node's data with a copy from ${origin}, because ${reason}.`, {
      origin,
    });
    const isRejoin = link?.rejoinPlan.method === "refresh";
    const scope = new AbortScope([signal]);
    this.#attempt = { origin, scope, hasAsked: false };
    const outcome = await this.#begin({ from: origin, isAutomatic: true, isRejoin, signal: scope.signal })
      .catch((error: unknown) => {
        if (scope.signal.aborted && !signal.aborted) return undefined;
        throw error;
      })
      .finally(() => {
        this.#attempt = undefined;
        scope.release();
      });
    if (outcome?.kind !== "refused") return undefined;
    log.warn("refresh_refused", outcome.reason, { origin, remedy: outcome.remedy });
    return { ...outcome, isBusy: isBusy(outcome), isLocal: outcome.reason === BUSY.reason };
  }

  async #begin(options: RefreshHow): Promise<RefreshOutcome> {
    const { links, replacing } = this.context;
    const partner = links.supplierAt(options.from);
    const running = replacing.run(options.signal, (signal) => this.#refresh(partner, options, signal));
    if (running === undefined) return { ...BUSY, origin: partner.origin };
    if (!options.isAutomatic)
      this.progress = { origin: partner.origin, entries: 0, entriesEstimate: 0, bytes: 0, bytesEstimate: 0 };
    return running;
  }

  async #refresh(partner: PartnerOptions, options: RefreshHow, signal: AbortSignal): Promise<RefreshOutcome> {
    const { origin } = partner;
    const before = options.isAutomatic && this.#failed?.origin === origin ? this.#failed.entries : -1;
    let entries = 0;
    const onProgress = (progress: RefreshProgress, isFirst: boolean): void => {
      entries = progress.entries;
      if (options.isAutomatic) this.context.links.get(origin)?.record.interruptions.observeCopy(progress);
      if (entries > before) this.progress = progress;
      if (!isFirst) options.onProgress?.(progress);
    };
    const onAsk = (): void => {
      if (this.#attempt) this.#attempt.hasAsked = true;
    };
    const { context } = this;
    const { log, replacing } = context;
    try {
      const isSalvaged = damageStateOf(context.database()) === "salvaged";
      const outcome = await refresh({ ...context, partner, signal, onAsk, onProgress }, options);
      this.#failed = outcome.kind === "refused" ? { origin, entries: Number.POSITIVE_INFINITY } : undefined;
      if (outcome.kind !== "refreshed") return outcome;
      const { kind: _, ...fields } = outcome;
      log.info("refresh_done", `Copied ${entriesText(outcome.entries)} from ${origin}.`, fields);
      // A salvaged database holds nothing that its damaged original lacks.
      await replacing.finish(isSalvaged || context.database().site?.withdrawal ? "goes" : "stays");
      return outcome;
    } catch (error) {
      const isOffline = error instanceof ProtocolError && error.blame === "network";
      if (!signal.aborted) this.#failed = isOffline ? undefined : { origin, entries };
      throw error;
    } finally {
      this.progress = undefined;
    }
  }
}
