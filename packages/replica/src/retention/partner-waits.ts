import type { RetentionStatus } from "../api/retention.js";
import type { SupplierState } from "../database/supplier-state.js";
import { DAY_MS } from "./job-time.js";
import type { RetentionContext } from "./retention-context.js";

/** Tracks which rules keep due entries because another node may have renewed them. */
export class PartnerWaits {
  /** For each kind that is held up, the nodes that were awaited when its rule was last applied. */
  readonly #awaited = new Map<string, readonly SupplierState[]>();
  readonly #logged = new Set<string>();

  constructor(private readonly context: RetentionContext) {}

  /** Returns the nodes that are disconnected or behind, apart from those in `forget`. */
  awaited(forget?: readonly string[]): SupplierState[] {
    return this.context.suppliers.states(forget).filter(({ isAwaited }) => isAwaited);
  }

  /** Records the nodes that hold a rule up, if any. */
  observe(kind: string, awaited: readonly SupplierState[] = []): void {
    this.#awaited.set(kind, awaited);
    if (awaited.length === 0) this.#logged.delete(kind);
  }

  /** Returns whether this node has pulled from, or no longer needs, a node that held the rule up. */
  hasAdvanced(kind: string): boolean {
    const now = this.awaited();
    return (this.#awaited.get(kind) ?? []).some(
      ({ currentAtMs, origin }) => !now.some((one) => one.origin === origin && one.currentAtMs === currentAtMs),
    );
  }

  /** Logs a rule's wait, unless it has been logged already. */
  log(kind: string): void {
    const { message, state, waitsFor = [] } = this.statusOf(kind) ?? {};
    if (state === undefined || this.#logged.has(kind)) return;
    this.#logged.add(kind);
    const fields = { kind, state, waitsFor: waitsFor.map(({ origin }) => origin) };
    this.context.log.warn("retention_stopped", `Retention of "${kind}" is waiting. ${message}`, fields);
  }

  statusOf(kind: string): Pick<RetentionStatus, "state" | "message" | "waitsFor"> | undefined {
    const { clock, remedies } = this.context;
    const awaited = this.#awaited.get(kind)?.length ? this.awaited().sort((a, b) => a.sinceMs - b.sinceMs) : [];
    const [longest] = awaited;
    if (longest === undefined) return undefined;
    const nowMs = clock.wallMicros() / 1_000;
    return {
      state: "waiting",
      message: `Due entries are kept until this node has pulled from ${awaited.map(({ origin }) => origin).join(" and ")}, where they may have been renewed. If a node is gone permanently, remove it from the cluster, or use ${remedies.forget(longest.origin)}.`,
      waitsFor: awaited.map(({ origin, sinceMs }) => ({ origin, sinceMs, isOverdue: nowMs - sinceMs > DAY_MS })),
    };
  }
}
