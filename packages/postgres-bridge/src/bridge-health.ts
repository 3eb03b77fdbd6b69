import type { Replica } from "@concordat/replica";
import { type BridgeFacts, type BridgeProblem, bridgeReportsOf, internalsOf } from "@concordat/replica/internal";
import { readExpiryRules } from "./to-postgres/expiry-rules.js";
import { keyOfMapping, type PostgresBridgeOptions } from "./turn/bridge-options.js";
import type { Progress } from "./turn/progress.js";
import { isOwnerMissing, type Standby } from "./turn/standby.js";
import { type Findings, IncompleteInstallation, type TurnOutcome } from "./turn/turn.js";

/** A bridge is stalled if a direction has failed this often in a row, or has tried for this long without success. */
const STALLED_FAILURES = 3;
const STALLED_MS = 60_000;

export type Direction = "toConcordat" | "toPostgres";

interface Attempts {
  failures: number;
  /** The monotonic time of the first turn since the last success. */
  sinceMs?: number;
  succeededAtMs?: number;
}

/** Remembers how a bridge's turns have ended on one node, for its status and for the node's health. */
export class BridgeHealth {
  lastError: { readonly at: Date; readonly message: string } | undefined;
  readonly #attempts: Record<Direction, Attempts> = { toConcordat: { failures: 0 }, toPostgres: { failures: 0 } };
  #findings: Findings | undefined;
  #standby: (Standby & Pick<Progress, "home">) | undefined;
  /** The schema in which the SQL must be run again, if the last turn has found it outdated. */
  #outdatedHome: string | undefined;
  #isRunning = false;
  #loggedCodes = new Set<string>();

  private constructor(
    private readonly db: Replica,
    private readonly kinds: readonly string[],
  ) {}

  /** An application may create a new bridge for each call, so the memory belongs to the node and the mapping. */
  static of(db: Replica, options: PostgresBridgeOptions): BridgeHealth {
    const { bridges } = bridgeReportsOf(db);
    const key = keyOfMapping(options);
    const health = (bridges.get(key) as BridgeHealth | undefined) ?? new BridgeHealth(db, Object.keys(options.tables));
    bridges.set(key, health);
    return health;
  }

  /** The last time by which both directions had completed a turn. */
  get lastSuccessMs(): number | undefined {
    return Math.min(...Object.values(this.#attempts).map(({ succeededAtMs = 0 }) => succeededAtMs)) || undefined;
  }

  get isFailing(): boolean {
    return Object.values(this.#attempts).some(({ failures }) => failures > 0);
  }

  get facts(): BridgeFacts | undefined {
    if (!this.#isRunning) return undefined;
    const findings = this.#findings;
    return {
      isActive: findings !== undefined,
      lastSuccessMs: this.lastSuccessMs,
      rejectedRows: findings ? findings.setAside + (findings.viewChecks?.last?.withoutUuid ?? 0) : 0,
      unwatchedTables: findings?.unwatched?.length ?? 0,
      problems: this.listProblems(findings),
    };
  }

  /** Runs a turn, and records how it has ended. A turn on standby has no findings. */
  async observe(
    direction: Direction,
    turn: () => Promise<TurnOutcome>,
    signal: AbortSignal | undefined,
  ): Promise<TurnOutcome> {
    const { clock } = internalsOf(this.db);
    this.#isRunning = true;
    this.#attempts[direction].sinceMs ??= clock.monotonicMs();
    try {
      const outcome = await turn();
      const { findings, standby } = outcome;
      this.#outdatedHome = undefined;
      this.observeStandby(standby);
      this.#findings = findings && { ...this.#findings, ...findings };
      for (const one of findings ? [direction] : (["toConcordat", "toPostgres"] as const))
        this.#attempts[one] = { failures: 0, succeededAtMs: clock.wallMicros() / 1_000 };
      return outcome;
    } catch (error) {
      if (signal?.aborted) throw error;
      if (error instanceof IncompleteInstallation) this.#outdatedHome = error.home;
      this.#attempts[direction].failures += 1;
      this.lastError = { at: new Date(clock.wallMicros() / 1_000), message: describeError(error) };
      throw error;
    }
  }

  /** @param progress is what the node has read on standby, or `undefined` if the node owns the bridge. */
  observeStandby(progress: Progress | undefined): void {
    this.#standby = progress && {
      home: progress.home,
      owner: progress.owner,
      heartbeat: progress.viewChecks?.heartbeat,
      isFromOwnersBackup: progress.owner !== null && internalsOf(this.db).isFormerServer(progress.owner),
      nowMs: progress.nowMs,
      sinceMs: this.#standby?.sinceMs ?? progress.nowMs,
    };
  }

  /** Removes a bridge that was stopped on purpose from the node's health. */
  observeStop(): void {
    this.#isRunning = false;
    for (const attempts of Object.values(this.#attempts)) Object.assign(attempts, { failures: 0, sinceMs: undefined });
  }

  /** Logs the problems that have begun since the last call. */
  logProblems(): void {
    const problems = this.listProblems(this.#findings);
    for (const { code, message, remedy } of problems)
      if (!this.#loggedCodes.has(code)) internalsOf(this.db).log.warn("bridge_problem", message, { code, remedy });
    this.#loggedCodes = new Set(problems.map(({ code }) => code));
  }

  /** @param findings is `undefined` on standby, because the active node reports the state of the database. */
  listProblems(findings: Findings | undefined): BridgeProblem[] {
    const others = findings ? [...checkDatabase(findings), ...this.#checkRules()] : this.#checkOwner();
    return [...this.#checkProgress(), ...others];
  }

  *#checkOwner(): Generator<BridgeProblem> {
    const standby = this.#standby;
    if (standby === undefined || !isOwnerMissing(standby, this.db.status().partners)) return;
    const { heartbeat, home, owner } = standby;
    const lastTurn = heartbeat ? ` The last recorded turn was at ${new Date(heartbeat.atMs).toISOString()}.` : "";
    yield {
      code: "bridge-standby",
      message: `The PostgreSQL bridge stands by, and no node is known to run it. Its owner is server ${owner}.${lastTurn}`,
      remedy: `If the owner still exists, start its bridge. To continue on this node instead, call bridge.takeOver(db) once, or in PostgreSQL run: update ${home}.bridge_position set owner = '${this.db.serverUuid}'`,
    };
  }

  *#checkProgress(): Generator<BridgeProblem> {
    if (this.#outdatedHome !== undefined)
      return yield {
        code: "bridge-misconfigured",
        message: "The PostgreSQL bridge copies nothing, because its SQL is outdated.",
        remedy: `Run POSTGRES_BRIDGE_SQL again in the schema ${this.#outdatedHome}.`,
      };
    const nowMs = internalsOf(this.db).clock.monotonicMs();
    const isStalled = ({ failures, sinceMs = nowMs }: Attempts): boolean =>
      failures >= STALLED_FAILURES || nowMs - sinceMs >= STALLED_MS;
    if (!Object.values(this.#attempts).some(isStalled)) return;
    yield {
      code: "bridge-stalled",
      message: `The PostgreSQL bridge is stalled. ${this.isFailing ? `Its last error was: ${this.lastError?.message}` : "Its turn has not ended."}`,
      remedy: "Check that PostgreSQL is reachable, and correct the error. The bridge then continues automatically.",
    };
  }

  *#checkRules(): Generator<BridgeProblem> {
    const { foreign, listCascading } = readExpiryRules(this.db);
    for (const [kind, origin] of foreign)
      if (this.kinds.some((mapped) => mapped === kind || listCascading(mapped).includes(kind)))
        yield {
          code: "bridge-misconfigured",
          message: `The PostgreSQL bridge sets all deletions of "${kind}" aside, because ${origin} has a retention rule for that kind.`,
          remedy: `Move the rule to this node, and give it bridge.archive. If ${origin} is gone, also remove that member.`,
        };
  }
}

function* checkDatabase(findings: Findings): Generator<BridgeProblem> {
  const { home, setAside, unwatched = [], viewChecks } = findings;
  if (setAside > 0)
    yield {
      code: "bridge-rows-rejected",
      message: `The PostgreSQL bridge has set ${countRows(setAside)} aside.`,
      remedy: `Read the errors in the table ${home}.bridge_rejected. Unless an error names its own remedy, correct the row at its source, or change the constraint or the mapping that rejects it.`,
    };
  if (viewChecks?.last?.withoutUuid)
    yield {
      code: "bridge-rows-rejected",
      message: `The view published has ${countRows(viewChecks.last.withoutUuid)} whose uuid is NULL. Such rows are not published.`,
      remedy: `Give each row a UUID. Then run: insert into ${home}.outbox default values`,
    };
  if (viewChecks?.lostArchive) {
    const [since, until] = [viewChecks.lostArchive.sinceMs, viewChecks.lostArchive.untilMs].map((ms) =>
      new Date(ms).toISOString(),
    );
    yield {
      code: "bridge-archive-lost",
      message: `PostgreSQL was restored to ${since}, but rows were archived until ${until}. The node has already purged some of those entries.`,
      remedy: `Recover the rows from a later backup of PostgreSQL, or from a backup of the node. Then run: update ${home}.bridge_position set view_checks = view_checks - 'lostArchive'`,
    };
  }
  for (const { remedy, table } of unwatched)
    yield { code: "bridge-unwatched", message: `The PostgreSQL bridge may miss the changes of ${table}.`, remedy };
}

const countRows = (count: number): string => (count === 1 ? "1 row" : `${count.toLocaleString("en")} rows`);

/** If all addresses of a host refuse the connection, the error has a code but no message. */
const describeError = (error: unknown): string => String(Object(error).message || Object(error).code || error);
