import { ELSEWHERE, HANDING_OVER_MICROS, type IsDue, seenIn } from "@concordat/crdt";
import type { PurgeOutcome } from "../../api/maintenance.js";
import { messageOf } from "../../api/replica-error.js";
import type { DatabaseState } from "../../database/database.js";
import { purge } from "../../history/purge.js";
import type { LinkedContext } from "../../replication/link/partner-links.js";
import { AbortScope } from "../../runtime/abort-scope.js";
import { entriesText } from "../../runtime/entries-text.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";
import { forgetRows } from "./forget-rows.js";

export class Purging {
  #running: Promise<unknown> = Promise.resolve();
  #waiting: AbortScope | undefined;

  constructor(private readonly context: LinkedContext) {}

  restartWait(): void {
    this.#waiting?.abort();
  }

  start(): void {
    this.#running = this.#repeat(this.#firstWaitMs());
  }

  /** Resolves once the last purge has ended, after the replica closes. Never rejects. */
  async settled(): Promise<void> {
    await this.#running;
  }

  async run(): Promise<PurgeOutcome> {
    const { clock, closing, database, live, log } = this.context;
    const throughMicros = this.#horizonMicros();
    if (throughMicros === undefined) {
      await this.#forget(clock.wallMicros() - live().changelogMaxAgeMs * 1_000, false);
      return { kind: "no-clock-heard" };
    }
    const current = database();
    const scope = { throughMicros, isDue: this.#dueIn(current.state, throughMicros), seen: seenIn(current.state.ruv) };
    const entries = await purge(this.context, current, scope, closing);
    await this.#forget(throughMicros, true);
    if (entries > 0)
      log.info("purged", `Purged old deletions from ${entriesText(entries)}.`, { entries, throughMicros });
    return { kind: "purged", entries, throughMicros };
  }

  /**
   * Up to when, in microseconds, deletions and marks are old enough; `undefined` until a partner's clock is known.
   * Follows the slower of the local clock and the latest partner's, so that one clock that jumps ahead purges nothing
   * early. Model, section 7.
   */
  #horizonMicros(): number | undefined {
    const { clock, links, live, partnerClocks } = this.context;
    // Without partners that may write here, the clocks of the others can delay a purge, but not cause one.
    const clocks = links.hasWriters ? partnerClocks.believedMicros() : partnerClocks.allMicros();
    if (links.partners.length > 0 && clocks.length === 0) return undefined;
    const latest = clocks.length === 0 ? Number.POSITIVE_INFINITY : Math.max(...clocks);
    return Math.max(0, Math.min(clock.wallMicros(), latest) - live().changelogMaxAgeMs * 1_000);
  }

  /**
   * Old deletions and marks are due if the version vector covers them, with all that they had removed, and a partner
   * has them as well. Something removed may otherwise come again, and nothing would remember the removal. Who has it
   * may be gone for good, so after twice the age, age alone decides. Model, section 7.
   */
  #dueIn({ ruv, uncovered }: DatabaseState, throughMicros: number): IsDue {
    const { database, links, live } = this.context;
    // A site purges what its whole node has purged, and by itself only what hides an emptied entry.
    if (database().site)
      return ({ server, ts }) => server === ELSEWHERE && ts > HANDING_OVER_MICROS && ts <= throughMicros;
    const seen = seenIn(ruv);
    const anywayMicros = throughMicros - live().changelogMaxAgeMs * 1_000;
    return (change, context) => {
      if (change.ts > throughMicros || change.ts > seen(change.server)) return false;
      if (change.ts <= anywayMicros) return true;
      return uncovered.size === 0 && [...context].every(([server, ts]) => ts <= seen(server)) && links.isShared(change);
    };
  }

  /**
   * A program that never runs for a whole interval purges at its start: at once, or after its partners had time to send
   * their clocks.
   */
  #firstWaitMs(): number {
    const { clock, database, links, live } = this.context;
    const { feedMarks, state } = database();
    const isOverdue = feedMarks.isDue(clock.wallMicros(), live().changelogMaxAgeMs);
    if (isOverdue && !feedMarks.isEmpty) return links.partners.length > 0 ? REPLICA_LIMITS.purgeAfterStartMs : 0;
    feedMarks.note([clock.wallMicros(), state.head.sequence], live().changelogMaxAgeMs);
    return this.#intervalMs();
  }

  #intervalMs(): number {
    return Math.min(REPLICA_LIMITS.purgeIntervalMs, Math.max(1_000, this.context.live().changelogMaxAgeMs / 10));
  }

  /** @param isConfirmed whether a partner's clock confirms the age, or there is none to ask. */
  async #forget(throughMicros: number, isConfirmed: boolean): Promise<void> {
    const { clock, closing, database, links, live } = this.context;
    const { acknowledgements, feedMarks, pullTimes, state } = database();
    const nowMicros = clock.wallMicros();
    const { sequence } = state.head;
    if (isConfirmed) feedMarks.note([nowMicros, sequence], live().changelogMaxAgeMs);
    pullTimes.forget((origin) => links.get(origin) !== undefined, throughMicros);
    acknowledgements.forget((origin) => links.get(origin) !== undefined || pullTimes.of(origin) !== undefined);
    database().partnerLimits.forget((origin) => links.get(origin) !== undefined || pullTimes.of(origin) !== undefined);
    const sequenceMax = isConfirmed ? sequence : Math.max(0, sequence - REPLICA_LIMITS.unconfirmedSequencesMin);
    await forgetRows(this.context, { throughMicros, sequenceMax }, closing);
  }

  async #repeat(firstWaitMs: number): Promise<void> {
    const { clock, closing, log } = this.context;
    for (let waitMs = firstWaitMs; !closing.aborted; waitMs = this.#intervalMs()) {
      const waiting = new AbortScope([closing]);
      this.#waiting = waiting;
      // This wait does not keep the process alive; the next run purges what is due.
      await clock.sleep(waitMs, waiting.signal, true);
      waiting.release();
      if (waiting.signal.aborted) continue;
      try {
        await this.run();
      } catch (error) {
        const reason = messageOf(error);
        log.warn("purge_failed", `Could not purge old deletions, and will retry automatically: ${reason}`);
      }
    }
  }
}
