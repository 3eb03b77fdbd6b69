import type { Replica } from "@concordat/replica";
import { AbortScope, internalsOf } from "@concordat/replica/internal";
import { BridgeHealth, type Direction } from "./bridge-health.js";
import type { PostgresBridgeStatus } from "./bridge-status.js";
import { TimeLimit } from "./sql/time-limit.js";
import { copyToConcordat } from "./to-concordat/to-concordat.js";
import { copyToPostgres } from "./to-postgres/to-postgres.js";
import { expectBridgeNode, type PostgresBridgeOptions } from "./turn/bridge-options.js";
import { type TurnOutcome, takeTurn } from "./turn/turn.js";

const POLL_MS = 1_000;
const BACK_OFF_MS_MAX = 30_000;

const WORK = { toConcordat: copyToConcordat, toPostgres: copyToPostgres };
const DIRECTIONS: readonly Direction[] = ["toConcordat", "toPostgres"];

/** Implements `PostgresBridge.catchUp`. */
export const catchUp = async (db: Replica, options: PostgresBridgeOptions): Promise<PostgresBridgeStatus["state"]> => {
  const health = BridgeHealth.of(db, options);
  const directions = new Set(DIRECTIONS);
  const errors: unknown[] = [];
  let hasMore: boolean;
  do {
    hasMore = false;
    for (const direction of directions) {
      try {
        const outcome = await copyBatch(db, options, direction);
        if (outcome === "standby") {
          health.logProblems();
          return "standby";
        }
        hasMore ||= outcome === "more";
      } catch (error) {
        errors.push(error);
        directions.delete(direction);
      }
    }
  } while (hasMore);
  health.logProblems();
  if (errors.length > 0) throw errors[0];
  return "active";
};

/** Implements `PostgresBridge.run`. Each direction has its own back-off, so its errors do not delay the other. */
export const runBridge = async (db: Replica, options: PostgresBridgeOptions, stopped?: AbortSignal): Promise<void> => {
  const { clock, closing } = internalsOf(db);
  const health = BridgeHealth.of(db, options);
  const scope = new AbortScope([closing, stopped]);
  const { signal } = scope;
  const schedules = DIRECTIONS.map((direction) => ({ direction, dueMs: clock.monotonicMs(), failures: 0 }));
  try {
    while (!signal.aborted) {
      const next = schedules.reduce((one, other) => (other.dueMs < one.dueMs ? other : one));
      const pauseMs = next.dueMs - clock.monotonicMs();
      if (pauseMs > 0) await clock.sleep(pauseMs, signal);
      if (signal.aborted) return;
      const outcome = await copyBatch(db, options, next.direction, signal).catch(() => "failed" as const);
      next.failures = outcome === "failed" ? next.failures + 1 : 0;
      const backOffMs = Math.min(POLL_MS * 2 ** Math.max(0, next.failures - 1), BACK_OFF_MS_MAX);
      next.dueMs = clock.monotonicMs() + (outcome === "more" ? 0 : backOffMs);
      if (outcome !== "more" && !signal.aborted) health.logProblems();
    }
  } finally {
    scope.release();
    health.observeStop();
  }
};

/** @param signal ends `run`. A turn of `catchUp` has none. */
const copyBatch = async (
  db: Replica,
  options: PostgresBridgeOptions,
  direction: Direction,
  signal?: AbortSignal,
): Promise<TurnOutcome["kind"]> => {
  const health = BridgeHealth.of(db, options);
  const turn = async (): Promise<TurnOutcome> => {
    // The node can join a cluster as a site, or lose a kind, while the bridge runs.
    expectBridgeNode(db, options);
    return takeTurn(db, { ...options, signal, isContinuous: signal !== undefined }, WORK[direction]);
  };
  const { kind } = await health.observe(direction, turn, signal);
  if (!health.isFailing) TimeLimit.of(options.pool, options.timeoutMs).observeSuccess();
  return kind;
};
