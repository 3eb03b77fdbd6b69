import type { ServerUuid } from "@concordat/crdt";
import type { Operation } from "@concordat/storage";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { agreedKey, numberBytes } from "./key-space.js";

/**
 * Records, for each partner, the time up to which the partner and this database agree on this server's history. Times
 * are in microseconds.
 */
export class Agreements {
  readonly #server: ServerUuid;
  readonly #untilMicros: Map<ServerUuid, number>;
  readonly #unwritten = new Set<ServerUuid>();
  /**
   * The time of the newest local change that a partner may have received but not confirmed. It is stored under this
   * server's own UUID.
   */
  #sharedMicros: number;

  constructor(server: ServerUuid, stored: ReadonlyMap<ServerUuid, number>) {
    this.#server = server;
    this.#untilMicros = new Map(stored);
    this.#untilMicros.delete(server);
    this.#sharedMicros = stored.get(server) ?? 0;
  }

  untilMicros(partner?: ServerUuid): number {
    return partner ? (this.#untilMicros.get(partner) ?? 0) : Math.max(0, ...this.#untilMicros.values());
  }

  beyond(micros: number): ServerUuid[] {
    return [...this.#untilMicros].filter(([, until]) => until > micros).map(([partner]) => partner);
  }

  get sharedMicros(): number {
    return Math.max(this.#sharedMicros, this.untilMicros());
  }

  /**
   * Records an agreement, which is stored with the next commit. If a crash loses it, the next pull records it again.
   */
  observe(partner: ServerUuid, micros: number): void {
    if (micros <= this.untilMicros(partner)) return;
    const isFull = this.#untilMicros.size >= REPLICA_LIMITS.agreementsMax;
    if (isFull && !this.#untilMicros.has(partner)) this.#forgetOldest();
    this.#untilMicros.set(partner, micros);
    this.#unwritten.add(partner);
  }

  /**
   * Records that this server's changes up to `micros` are being sent to a partner that would accept them. The timestamp
   * is stored with the next commit.
   */
  observeShared(micros: number): void {
    if (micros <= this.#sharedMicros) return;
    this.#sharedMicros = micros;
    this.#unwritten.add(this.#server);
  }

  takeOperations(): Operation[] {
    const operations = [...this.#unwritten].map((partner) => {
      const micros = partner === this.#server ? this.#sharedMicros : this.untilMicros(partner);
      return { key: agreedKey(partner), value: micros === 0 ? undefined : numberBytes(micros) };
    });
    this.#unwritten.clear();
    return operations;
  }

  /**
   * Drops the oldest agreement. The number of agreements must be bounded, because a partner could use a new server UUID
   * in every hello.
   */
  #forgetOldest(): void {
    const [oldest] = [...this.#untilMicros].reduce((one, other) => (other[1] < one[1] ? other : one));
    this.#untilMicros.delete(oldest);
    this.#unwritten.add(oldest);
  }
}
