import type { Channel } from "@concordat/protocol";
import { never } from "../node/power.js";
import { SeededRandom } from "../seeded-random.js";
import { Connection } from "./connection.js";
import type { Way } from "./way.js";
import { type Ambush, type Endpoint, lost, type NetworkContext, type Wire } from "./wire.js";

/**
 * Simulates TCP between all nodes. Bytes arrive complete and in order, or the connection breaks or stalls. A partition
 * delays them.
 */
export class Network implements Wire {
  readonly context: NetworkContext;
  readonly connections = new Set<Connection>();
  readonly #ambushes = new Map<number, Ambush[]>();
  readonly #slow = new Map<number, number>();
  readonly #noise = new Map<number, SeededRandom>();
  /** The blocked directions between pairs of nodes, with the number of partitions that block each direction. */
  readonly #blocked = new Map<number, number>();
  /** A token that `heal` replaces, so that a partition's timer can tell whether the partition has already ended. */
  partitions = {};
  /** The largest number of frames that were ever queued in one direction of a connection. */
  framesWaitingMax = 0;

  constructor(context: NetworkContext) {
    this.context = context;
  }

  /**
   * Opens a connection. Rejects with the same errors as a real connection attempt.
   *
   * @param calls Whether `to` pulls over the connection.
   */
  async connect(from: Endpoint, to: number, toOrigin: string, signal: AbortSignal, calls = false): Promise<Channel> {
    if (!from.power.mayAct()) return never();
    const { time, deadlines } = this.context;
    return new Promise((resolve, reject) => {
      const settle = (act: () => void): void => {
        signal.removeEventListener("abort", give);
        timeout.cancel();
        arrival.cancel();
        if (from.power.isOn) act();
      };
      const give = (): void =>
        settle(() => reject(lost("closed", `the connection attempt to ${toOrigin} was aborted`)));
      const timeout = time.after(deadlines.handshakeMs, () =>
        settle(() => reject(lost("timeout", `${toOrigin} did not answer within ${deadlines.handshakeMs} ms`))),
      );
      const arrival = time.after(this.latency(from.index, to) * 3, () => {
        if (this.isBlocked(from.index, to) || this.isBlocked(to, from.index))
          return this.context.onFault("partitioned");
        const listener = this.context.listenerAt(to);
        settle(() => {
          if (!listener?.power.isOn) return reject(lost("connection_refused", `nothing is listening at ${toOrigin}`));
          const connection = new Connection(this, from, listener, calls, (ended) => this.connections.delete(ended));
          this.connections.add(connection);
          if (calls) listener.onCall(connection.far);
          else listener.accept(connection.far);
          resolve(connection.near);
        });
      });
      signal.addEventListener("abort", give);
    });
  }

  /** Returns the latency of one frame in milliseconds. */
  latency(from: number, to: number): number {
    const [least, most] = this.context.latencyMs;
    return least + this.noise(from, to).fraction() * (most - least) + (this.#slow.get(pairOf(from, to)) ?? 0);
  }

  noise(from: number, to: number): SeededRandom {
    const pair = pairOf(from, to);
    const known = this.#noise.get(pair);
    if (known) return known;
    const noise = SeededRandom.of(this.context.seed, 77, from, to);
    this.#noise.set(pair, noise);
    return noise;
  }

  isSlow(from: number, to: number): boolean {
    return this.#slow.has(pairOf(from, to));
  }

  slowDown(from: number, to: number, extraMs: number | undefined): void {
    if (extraMs === undefined) this.#slow.delete(pairOf(from, to));
    else this.#slow.set(pairOf(from, to), extraMs);
  }

  isBlocked(from: number, to: number): boolean {
    return this.#blocked.has(pairOf(from, to));
  }

  block(from: number, to: number): void {
    const pair = pairOf(from, to);
    this.#blocked.set(pair, (this.#blocked.get(pair) ?? 0) + 1);
  }

  unblock(from: number, to: number): void {
    const pair = pairOf(from, to);
    const left = (this.#blocked.get(pair) ?? 0) - 1;
    if (left > 0) this.#blocked.set(pair, left);
    else this.#blocked.delete(pair);
    for (const connection of this.connections) connection.releaseHeld();
  }

  /** Applies `ambush` to the next matching frame between `from` and `to`. */
  ambush(from: number, to: number, ambush: Ambush): void {
    const pair = pairOf(from, to);
    this.#ambushes.set(pair, [...(this.#ambushes.get(pair) ?? []), ambush]);
  }

  takeAmbush(from: number, to: number, way: Way): Ambush | undefined {
    const waiting = this.#ambushes.get(pairOf(from, to));
    const at = waiting?.findIndex((ambush) => ambush.way === way) ?? -1;
    return at === -1 ? undefined : waiting?.splice(at, 1)[0];
  }

  noteFramesWaiting(frames: number): void {
    this.framesWaitingMax = Math.max(this.framesWaitingMax, frames);
  }

  /** Ends every partition and delay, and cancels all pending faults. */
  heal(): void {
    this.#ambushes.clear();
    this.#slow.clear();
    this.#blocked.clear();
    this.partitions = {};
    for (const connection of this.connections) connection.heal();
  }

  /** Ends the connections of a process. Its partners receive a reset, or nothing if the process ended silently. */
  endOf(endpoint: Endpoint, isSilent: boolean): void {
    for (const connection of [...this.connections]) connection.processEnded(endpoint, isSilent);
  }
}

const pairOf = (from: number, to: number): number => from * 65_536 + to;
