import { setTimeout } from "node:timers/promises";
import { check } from "../model/violation.js";
import { codeOf } from "../steps/write-transaction.js";
import type { RunContext } from "../world/run-context.js";
import type { Tablet } from "../world/tablet.js";
import type { NetworkFault } from "../world/tablet-network.js";
import { MINUTE_MS, type Timer, turns } from "../world/test-clock.js";
import { LONG_POLL_MS, type TestNode } from "../world/test-node.js";

/** A request waits at most this long at a time. The longer timers of a node belong to its background work. */
const NODE_WAIT_MS_MAX = 30_000;

/** A client waits less than this before it tries again, and longer before a request times out. */
const BACKOFF_MS_MAX = 120_000;

/** How soon an application without `autoSync` calls `sync` again after a failure. */
const RETRY_MS = 10_000;

/** Covers the waits for replication and for an absent device, with time to spare. */
const DURATION_MS_MAX = 15 * MINUTE_MS;

/** The clients and the node are at rest if nothing has happened for this many turns of the event loop. */
const REST_TURNS = 6;

/** Connects a team's tablets to their node. Whenever all of them wait, the clocks advance to the next timer. */
export class Connections {
  /** A restart of the node that a request is waiting for. */
  restart: Promise<unknown> | undefined;
  readonly #online = new Set<Tablet>();
  /** The tablets without `autoSync` whose application keeps calling `sync`, each with the identity of its loop. */
  readonly #retrying = new Map<Tablet, symbol>();

  constructor(
    private readonly run: RunContext,
    public node: TestNode,
  ) {}

  /** Connects a tablet, and lets it catch up as its application would. */
  connect(tablet: Tablet): void {
    this.#resume(tablet, []);
    if (!tablet.autoSync) this.#keepSyncing(tablet).catch((error: unknown) => this.run.errors.push(error));
  }

  /** Takes all tablets offline, once the node has answered their writing requests. */
  async disconnect(): Promise<void> {
    const suspended = Promise.all([...this.#online].map(({ network }) => network.suspend()));
    this.stop();
    await this.waitFor(suspended);
  }

  /** Stops syncing the tablets, so that they can be closed. */
  stop(): void {
    this.#online.clear();
    this.#retrying.clear();
  }

  /** Connects a tablet for one call of `sync`, and returns the error of that call. */
  async syncOnce(tablet: Tablet, faults: readonly (NetworkFault | undefined)[]): Promise<unknown> {
    this.#resume(tablet, faults);
    const failure = await this.waitFor(tablet.db.sync().catch((error: unknown) => error));
    await this.disconnect();
    return failure;
  }

  /** Lets time pass until the connected tablets have nothing left to do, or until `isInterrupted` returns true. */
  catchUp(isInterrupted = (): boolean => false): Promise<void> {
    const isIdle = ({ autoSync, db, network }: Tablet): boolean =>
      !autoSync || (network.pollingAt === this.node && db.status().unsent === 0 && !db.status().problem);
    const isDone = (): boolean =>
      this.#retrying.size === 0 &&
      [...this.#online].every(isIdle) &&
      this.#nodeTimers().every(({ lengthMs }) => lengthMs === LONG_POLL_MS);
    return this.#runUntil(isInterrupted, isDone);
  }

  /** Lets `ms` pass while the connected tablets work. */
  pass(ms: number): Promise<void> {
    return this.waitFor(this.node.clock.sleep(ms));
  }

  /** Lets time pass until a promise has settled. */
  async waitFor<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const end = (): void => {
      isSettled = true;
    };
    promise.then(end, end);
    await this.#runUntil(() => isSettled);
    return promise;
  }

  #resume(tablet: Tablet, faults: readonly (NetworkFault | undefined)[]): void {
    this.#online.add(tablet);
    tablet.network.server = this.node;
    tablet.network.resume(faults);
  }

  async #keepSyncing(tablet: Tablet): Promise<void> {
    const loop = Symbol();
    this.#retrying.set(tablet, loop);
    for (;;) {
      const failure = await tablet.db.sync().catch((error: unknown) => error);
      if (this.#retrying.get(tablet) !== loop) return;
      if (failure === undefined) return void this.#retrying.delete(tablet);
      if (codeOf(failure) !== "server_busy") throw failure;
      await tablet.clock.sleep(RETRY_MS);
      if (this.#retrying.get(tablet) !== loop) return;
    }
  }

  /**
   * @param isOver is asked in every turn of the event loop.
   * @param isOverAtRest is asked whenever everybody waits.
   */
  async #runUntil(isOver: () => boolean, isOverAtRest = (): boolean => false): Promise<void> {
    const { run } = this;
    const endMs = run.nowMs + DURATION_MS_MAX;
    for (await this.#rest(isOver); !isOver() && !isOverAtRest(); await this.#rest(isOver)) {
      const ofTablets = [...this.#online].flatMap(({ clock }) => clock.timers);
      const timers = [...this.#nodeTimers(), ...ofTablets.filter(({ lengthMs }) => lengthMs < BACKOFF_MS_MAX)];
      const [next] = timers.sort((one, other) => one.dueMs - other.dueMs);
      // Without a timer, somebody waits for the thread pool.
      if (next === undefined) await setTimeout(1);
      run.nowMs = Math.max(run.nowMs, Math.ceil(next?.dueMs ?? 0));
      const problems = (): string => [...this.#online].map(({ db, name }) => `${name}: ${db.status().problem}`).join();
      check(run.nowMs < endMs, "the tablets do not settle", problems);
      next?.fire();
    }
  }

  async #rest(isOver: () => boolean): Promise<void> {
    const activity = (): number =>
      [...this.#online].reduce((sum, { disk, network }) => sum + disk.revision + network.activity, 0) +
      this.node.disk.revision;
    for (let quietTurns = 0; quietTurns < REST_TURNS && !isOver();) {
      const before = activity();
      await this.restart;
      await (this.node.disk.isBusy ? this.node.disk.idle() : turns(1));
      quietTurns = activity() === before ? quietTurns + 1 : 0;
      this.run.throwErrors();
    }
  }

  #nodeTimers(): Timer[] {
    return this.node.clock.timers.filter(({ lengthMs }) => lengthMs <= NODE_WAIT_MS_MAX);
  }
}
