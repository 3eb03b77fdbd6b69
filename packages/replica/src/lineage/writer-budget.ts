import { differingRows, type Ruv, type ServerUuid, seenIn } from "@concordat/crdt";
import type { WriterWarning } from "../api/replica-status.js";
import type { Database } from "../database/database.js";
import { jsonRow } from "../database/meta.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { nodeKeyOf } from "../runtime/node-key.js";
import { writersAfter } from "./own-history.js";

/*
 * Every writer adds a permanent row to the version vector of every node. The budget keeps one node in a restart loop
 * from using up the rows of the whole cluster. See ./README.md.
 */

/**
 * The default number of new writer UUIDs that a node may create per week. A node that restarts every hour stays below
 * this limit.
 */
export const WRITER_BUDGET = 200;

/**
 * If the time of a disk's last change differs from the clock by more than this, the disk may be an old snapshot and
 * always gets a new writer UUID.
 */
export const KEPT_WRITER_MS_MAX = 6 * 3_600_000;

/** A node warns once it has used this fraction of its budget. */
const WARNING_FRACTION = 0.5;

export const WEEK_MICROS = 7 * 86_400_000_000;

/**
 * The writer UUID that a node may keep at its next start, and the storage's `incarnation` when the node generated that
 * UUID.
 */
export const KEEPABLE_WRITER = jsonRow<{ readonly writer: ServerUuid; readonly incarnation: string }>("keepable");

/** Returns this node's writers that have made a change in the week before `nowMicros`, or later. */
export const recentWriters = (database: Database, nowMicros: number): ServerUuid[] =>
  writersAfter(database, nowMicros - WEEK_MICROS);

export interface WriterWarningsContext extends Pick<ReplicaContext, "clock" | "log"> {
  readonly writerBudget: number | false;
  readonly remedies: "calls" | "commands";
}

/** A node that is known to have many recent writers. */
interface Suspect {
  /** The partner's origin, or `undefined` for this node. */
  readonly origin: string | undefined;
  /** The time of each recent writer's last change, in microseconds. */
  readonly timesMicros: readonly number[];
}

/**
 * Warns when this node is close to exhausting its writer budget, and reports partners that have already exhausted their
 * budgets.
 */
export class WriterWarnings {
  /** The origin of each partner that has sent a hello message, by node key. */
  readonly #origins = new Map<string, string>();
  readonly #keysByOrigin = new Map<string, string>();
  readonly #suspects = new Map<string, Suspect>();
  #checked: { readonly database: Database; readonly ruv: Ruv } | undefined;

  constructor(private readonly context: WriterWarningsContext) {}

  get status(): WriterWarning[] {
    return [...this.#suspects.values()].flatMap((suspect) => this.#warningOf(suspect) ?? []);
  }

  observeHello(database: Database, origin: string, server: ServerUuid): void {
    const key = nodeKeyOf(server);
    if (key === nodeKeyOf(database.serverUuid) || this.#origins.get(key) === origin) return;
    // Remove the previous key. A partner has one server UUID at a time, and must not be able to exhaust memory by
    // inventing more.
    this.#origins.delete(this.#keysByOrigin.get(origin) ?? "");
    this.#keysByOrigin.set(origin, key);
    this.#origins.set(key, origin);
    this.#count(database, server, origin);
  }

  /** Recounts the writers of each node that has added a writer. Call this method at startup and after each commit. */
  check(database: Database): void {
    const { ruv } = database.state;
    const before = this.#checked;
    if (before?.database === database && before.ruv.size === ruv.size) return;
    this.#checked = { database, ruv };
    if (before?.database !== database) {
      this.#count(database, database.serverUuid, undefined);
      return;
    }
    const added = new Map<string, ServerUuid>();
    for (const [server] of differingRows(ruv, before.ruv))
      if (!before.ruv.has(server)) added.set(nodeKeyOf(server), server);
    for (const [key, server] of added)
      if (this.#origins.has(key) || key === nodeKeyOf(database.serverUuid))
        this.#count(database, server, this.#origins.get(key));
  }

  #count(database: Database, server: ServerUuid, origin: string | undefined): void {
    const { clock, log } = this.context;
    const { ruv } = database.state;
    if (ruv.size < this.#thresholdFor(origin)) return;
    const timesMicros = writersAfter(database, clock.wallMicros() - WEEK_MICROS, server).map(seenIn(ruv));
    const known = this.#suspects.get(origin ?? "");
    const [before, warning] = [known && this.#warningOf(known), this.#warningOf({ origin, timesMicros })];
    if (warning === undefined) this.#suspects.delete(origin ?? "");
    else this.#suspects.set(origin ?? "", { origin, timesMicros });
    if (warning === undefined || warning.isReached === before?.isReached) return;
    const { message, ...fields } = warning;
    if (origin === undefined) log.warn("writer_budget_near", message, fields);
    else log.warn("partner_restarts_often", message, fields);
  }

  /**
   * A node whose own budget is disabled still warns about its partners, because their writers add rows to its version
   * vector too.
   */
  #thresholdFor(origin: string | undefined): number {
    const { writerBudget } = this.context;
    if (origin !== undefined) return Math.max(2, writerBudget || WRITER_BUDGET);
    return writerBudget === false ? Number.POSITIVE_INFINITY : Math.max(2, writerBudget * WARNING_FRACTION);
  }

  #warningOf({ origin, timesMicros }: Suspect): WriterWarning | undefined {
    const sinceMicros = this.context.clock.wallMicros() - WEEK_MICROS;
    const writers = timesMicros.filter((micros) => micros > sinceMicros).length;
    if (writers < this.#thresholdFor(origin)) return undefined;
    const fact = `has generated ${writers} new writer UUIDs in the last week, because it restarts often without a boot marker.`;
    if (origin !== undefined) {
      const message = `${origin} ${fact} Each one adds a permanent row to the version vector of every node.`;
      return { origin, writers, isReached: true, message, remedy: MARKER_REMEDY };
    }
    const { remedies, writerBudget } = this.context;
    const isReached = writers >= Number(writerBudget);
    const consequence = isReached
      ? "It now keeps its writer UUID when it restarts, so a rollback or a copy of its disk can lose writes."
      : `At ${writerBudget}, it will keep its writer UUID when it restarts, and a rollback or a copy of its disk can then lose writes.`;
    const option = remedies === "commands" ? "set writer_budget = false in [replication]" : "pass writerBudget: false";
    const remedy = `${MARKER_REMEDY} To stay protected at the cost of one row for each start, ${option}.`;
    return { writers, isReached, message: `This node ${fact} ${consequence}`, remedy };
  }
}

const MARKER_REMEDY =
  "Restart the node less often, or let /dev/shm outlive its container, for example with `docker run -v /dev/shm:/dev/shm`.";
