import type { Clock } from "@concordat/replica";
import { type ClientId, elapsedSince } from "./resend-turns.js";

/** A waiting client asks again within 15 seconds, unless it has disconnected. */
const LASTS_MICROS = 30_000_000;

/** The client for which the other clients are waiting. */
export interface Holdup {
  readonly user: string;
  /** Whether that client is itself waiting for an absent client. The node cannot know whose client that is. */
  readonly awaitsAbsent: boolean;
  /** For how long that client has not advanced. */
  readonly lastedMicros: number;
}

interface Observation {
  readonly waiting: ClientId;
  readonly first: ClientId;
  readonly awaitsAbsent: boolean;
  readonly sinceMicros: number;
  readonly atMicros: number;
}

/** Remembers who keeps the clients waiting, so that the operator can be told. It decides nothing. */
export class HoldupTracker {
  #last: Observation | undefined;

  constructor(private readonly clock: Clock) {}

  get current(): Holdup | undefined {
    const last = this.#recent;
    if (!last) return undefined;
    const { awaitsAbsent, first, sinceMicros } = last;
    return { user: first.user, awaitsAbsent, lastedMicros: elapsedSince(this.clock, sinceMicros) };
  }

  /** Records that a client waits for `first`, which is the client itself if it has its turn. */
  observeWait(waiting: ClientId, first: ClientId, awaitsAbsent: boolean): void {
    const [last, atMicros] = [this.#recent, this.clock.wallMicros()];
    const sinceMicros = last?.first.by === first.by ? last.sinceMicros : atMicros;
    this.#last = { waiting, first, awaitsAbsent, sinceMicros, atMicros };
  }

  observeProgress({ by }: ClientId): void {
    if (by === this.#last?.first.by || by === this.#last?.waiting.by) this.#last = undefined;
  }

  get #recent(): Observation | undefined {
    return this.#last && elapsedSince(this.clock, this.#last.atMicros) < LASTS_MICROS ? this.#last : undefined;
  }
}
