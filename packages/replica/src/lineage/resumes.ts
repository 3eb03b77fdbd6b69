import type { ChangeId, ServerUuid } from "@concordat/crdt";
import { joinedBytes } from "@concordat/protocol";
import type { Database } from "../database/database.js";
import { numberBytes } from "../database/key-space.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { newWriterUuid } from "../database/writer-uuid.js";
import { sha256Of } from "../runtime/hashes.js";
import { serverLimitOf } from "./server-limit.js";
import { recentWriters, WEEK_MICROS } from "./writer-budget.js";

/** A smaller step of the wall clock is an ordinary correction. */
const JUMP_MS_MIN = 5_000;
/** Reading the uptime costs a system call, so it waits until the two cheap clocks have moved apart by this much. */
const DRIFT_MS_MAX = 1_000;
/**
 * How many writers with changes a process gives up within a week. A virtual machine on a laptop sees a jump after every
 * sleep, and would otherwise use up a site's quota. A snapshot resets the count together with the rest of the memory.
 */
const ENDED_WRITERS_MAX = 7;

interface ResumesContext extends Pick<ReplicaContext, "clock" | "limits" | "log" | "random"> {
  readonly writerBudget: number | false;
}

interface EndedWriter {
  readonly writer: ServerUuid;
  /** The time of the writer's last commit on this disk. */
  readonly lastMicros: number;
  /** When the jump was noticed, by the wall clock. */
  readonly atMicros: number;
  /** The partners that had confirmed the writer's last commit by then. */
  readonly confirmedBy: readonly ServerUuid[];
}

/**
 * Treats a forward jump of the wall clock like a reboot. A machine that resumes from a snapshot with memory continues
 * its uptime, and then steps its wall clock. Under a new writer UUID, its history cannot fork. See ./README.md.
 */
export class Resumes {
  #offsetMs: number;
  #bootedAtMs: number;
  #ended: readonly EndedWriter[] = [];

  constructor(private readonly context: ResumesContext) {
    this.#offsetMs = this.#readOffsetMs();
    this.#bootedAtMs = this.#readBootedAtMs();
  }

  /** Switches to a new writer UUID if the clock has jumped. Call this method whenever the write lock has been taken. */
  check(database: Database): void {
    const offsetMs = this.#readOffsetMs();
    if (Math.abs(offsetMs - this.#offsetMs) < DRIFT_MS_MAX) return;
    const beforeMs = this.#bootedAtMs;
    this.#offsetMs = offsetMs;
    this.#bootedAtMs = this.#readBootedAtMs();
    if (this.#bootedAtMs - beforeMs >= JUMP_MS_MIN) this.#switchWriter(database);
  }

  /**
   * Returns whether a commit that `partner` has may belong to another branch. That is the case if the commit proves a
   * resume, and the partner had not confirmed this node's last commit before the jump. This node may then have made its
   * commit after the resume, while the clock still showed the time of the snapshot.
   */
  isInDoubt({ server, ts }: ChangeId, partner: ServerUuid): boolean {
    const ended = this.#ended.find(({ writer }) => writer === server);
    return ended !== undefined && ts > ended.lastMicros && !ended.confirmedBy.includes(partner);
  }

  #switchWriter(database: Database): void {
    const { clock, limits, log, random, writerBudget } = this.context;
    const { agreements, serverUuid, state, writerUuid: writer } = database;
    const atMicros = clock.wallMicros();
    const row = state.ruv.get(writer);
    // A writer without changes has no row in the version vector, so replacing it costs nothing.
    if (row) {
      this.#ended = this.#ended.filter((ended) => Math.abs(atMicros - ended.atMicros) < WEEK_MICROS);
      const isOverBudget = writerBudget !== false && recentWriters(database, atMicros).length >= writerBudget;
      if (isOverBudget || this.#ended.length >= ENDED_WRITERS_MAX || serverLimitOf(database, limits)?.isReached) return;
      this.#ended = [
        ...this.#ended,
        { writer, lastMicros: row.seen, atMicros, confirmedBy: agreements.beyond(row.seen - 1) },
      ];
    }
    // Every resume of one snapshot draws the same random bytes, but at another time.
    const bytes = (length: number): Uint8Array =>
      sha256Of(joinedBytes([random.bytes(length), numberBytes(atMicros)])).slice(0, length);
    database.switchWriter(newWriterUuid({ ...random, bytes }, serverUuid));
    const message =
      "The clock has jumped ahead, as it does after a snapshot. This node continues with a new writer UUID.";
    log.info("writer_renewed", message, { from: writer, to: database.writerUuid });
  }

  #readOffsetMs(): number {
    const { clock } = this.context;
    return clock.wallMicros() / 1_000 - clock.monotonicMs();
  }

  #readBootedAtMs(): number {
    const { clock } = this.context;
    return clock.wallMicros() / 1_000 - (clock.uptimeMs?.() ?? clock.monotonicMs());
  }
}
