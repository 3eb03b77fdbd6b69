import type { Clock } from "../api/ports.js";
import type { ReplicaContext } from "../database/replica-context.js";

export interface ClocksContext extends ReplicaContext {
  readonly partnerClocks: PartnerClocks;
}

/** The partners' clocks from their `Hello`, advanced to the present. */
export class PartnerClocks {
  /** By origin: the partner's wall clock minus this process's monotonic clock, in microseconds. */
  readonly #offsets = new Map<string, number>();

  /** @param isBelieved whether the partner's clock may affect this node; not that of a partner that only pulls. */
  constructor(
    private readonly clock: Clock,
    private readonly isBelieved: (origin: string) => boolean,
  ) {}

  note(origin: string, clockMicros: number): void {
    this.#offsets.set(origin, clockMicros - this.#monotonicMicros());
  }

  keepOnly(origins: ReadonlySet<string>): void {
    for (const origin of this.#offsets.keys()) if (!origins.has(origin)) this.#offsets.delete(origin);
  }

  /** In microseconds since the Unix epoch; `undefined` before the partner's first hello. */
  of(origin: string): number | undefined {
    const offset = this.#offsets.get(origin);
    return offset === undefined ? undefined : offset + this.#monotonicMicros();
  }

  believedMicros(): number[] {
    return [...this.#offsets.keys()].filter(this.isBelieved).map((origin) => this.of(origin) as number);
  }

  allMicros(): number[] {
    return [...this.#offsets.values()].map((offset) => offset + this.#monotonicMicros());
  }

  #monotonicMicros(): number {
    return Math.round(this.clock.monotonicMs() * 1_000);
  }
}
