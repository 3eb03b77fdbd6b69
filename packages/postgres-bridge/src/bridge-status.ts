import { declaredKinds, type Replica } from "@concordat/replica";
import type { BridgeProblem } from "@concordat/replica/internal";
import { BridgeHealth } from "./bridge-health.js";
import { withoutLock } from "./sql/sql-transaction.js";
import { readViewSources, type UnwatchedTable } from "./sql/view-sources.js";
import type { PostgresBridgeOptions } from "./turn/bridge-options.js";
import { findKind } from "./turn/kind-entries.js";
import type { Progress } from "./turn/progress.js";
import { isOwner, readProgress } from "./turn/turn.js";

/** The result of `PostgresBridge.status`. */
export interface PostgresBridgeStatus {
  /** A bridge is on `standby` while the bridge of another node is active. */
  readonly state: "active" | "standby";
  /** The server UUID of the node whose bridge is active. It is `undefined` until a bridge has run. */
  readonly owner: string | undefined;
  readonly backlog: {
    /** The number of rows in the outbox. */
    readonly toConcordat: number;
    /**
     * The number of changed and deleted entries that the bridge has yet to read. On standby, and until a full
     * comparison has ended, it is the number of all entries that have a table.
     */
    readonly toPostgres: number;
  };
  /** The number of rows that are set aside in the table `bridge_rejected`. They are not part of the backlog. */
  readonly setAside: number;
  /** The tables behind the view whose changes the bridge may not see. */
  readonly unwatched: readonly UnwatchedTable[];
  /** The last completed comparison of all rows of the view. */
  readonly lastComparison?: {
    readonly startedAt: Date;
    /** The number of entries that the comparison had to create, change or delete. */
    readonly differed: number;
  };
  /** The last time by which both directions had completed a turn on this node, since the node was opened. */
  readonly lastSuccessAt?: Date;
  /** The last error of a turn on this node. The bridge has recovered if `lastSuccessAt` is later. */
  readonly lastError?: { readonly at: Date; readonly message: string };
  /** Everything that needs an operator's attention, as in the node's health. */
  readonly problems: readonly BridgeProblem[];
  /** On standby, how to make this node's bridge the active one. */
  readonly remedy?: string;
}

/** Reads the status without the bridge's lock, so that it also works while a turn is blocked. */
export const readStatus = async (db: Replica, options: PostgresBridgeOptions): Promise<PostgresBridgeStatus> => {
  const { published, tables } = options;
  const { progress, toConcordat, unwatched } = await withoutLock(options, async (sql) => {
    const stored = await readProgress(sql);
    const [outbox] = await sql.select<{ count: number }>(`select count(*) from ${stored.home}.outbox`);
    return {
      progress: stored,
      toConcordat: outbox?.count ?? 0,
      unwatched:
        published.length > 0 ? (await readViewSources(sql, stored.view, stored.viewChecks?.viewNames)).unwatched : [],
    };
  });
  const health = BridgeHealth.of(db, options);
  const { lastError, lastSuccessMs } = health;
  const isActive = await isOwner(db, progress);
  health.observeStandby(isActive ? undefined : progress);
  const last = progress.viewChecks?.last;
  return {
    state: isActive ? "active" : "standby",
    owner: progress.owner ?? undefined,
    backlog: { toConcordat, toPostgres: await countUnread(db, Object.keys(tables), progress) },
    setAside: progress.setAside,
    unwatched,
    problems: health.listProblems(isActive ? { ...progress, unwatched } : undefined),
    ...(lastSuccessMs !== undefined && { lastSuccessAt: new Date(lastSuccessMs) }),
    ...(lastError && { lastError }),
    ...(last && { lastComparison: { startedAt: new Date(last.startedAtMs), differed: last.differed } }),
    ...(!isActive && {
      remedy: `Server ${progress.owner} owns the bridge. If that node is gone, or if this node has replaced it, call bridge.takeOver(db) once.`,
    }),
  };
};

const countUnread = async (
  db: Replica,
  kinds: readonly string[],
  { comparison, position }: Progress,
): Promise<number> => {
  if (position === null || comparison !== null) return countEntries(db, kinds);
  let count = 0;
  for await (const change of db.changes({ after: position, follow: false })) {
    if (change.kind === "reset") return countEntries(db, kinds);
    if (change.kind === "delete" || findKind(db, change.entry, kinds)) count += 1;
  }
  return count;
};

const countEntries = async (db: Replica, kinds: readonly string[]): Promise<number> => {
  let count = 0;
  for (const kind of declaredKinds(db)) if (kinds.includes(kind.name)) count += await kind.count();
  return count;
};
