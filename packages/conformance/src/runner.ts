import { bytesToHex } from "@noble/hashes/utils.js";
import { Timeouts } from "./timeouts.js";
import type { Connection, Wire } from "./wire.js";

/** The transport, clock, random source and timeout that a conformance run uses. */
export interface RunnerOptions {
  readonly wire: Wire;
  /** Returns the current time in microseconds since the Unix epoch. */
  readonly clockMicros: () => number;
  readonly randomBytes: (length: number) => Uint8Array;
  /** How long to wait for the peer to connect as a consumer, in milliseconds. */
  readonly waitMs: number;
}

/** With the command's defaults, these timeouts take at most 40 s. */
const SUPPLIER_TIMEOUTS_MAX = 4;

/** The simulated replica that the peer talks to, as both consumer and supplier. Each run uses a new server UUID. */
export class Runner {
  readonly wire: Wire;
  readonly waitMs: number;
  readonly randomBytes: (length: number) => Uint8Array;
  /** The runner's server UUID. If the runner acts as a site, the UUID ends with the site's tag. */
  server: string;
  /** The peer's domain, from its last `Hello`. */
  domain: string | undefined;
  /** The UUIDs of the entries that the runner has created and will delete at the end. */
  readonly made = new Set<string>();
  /** The UUIDs of the entries that the peer is required to reject. */
  readonly refused = new Set<string>();
  readonly supplierTimeouts = new Timeouts("supplier", SUPPLIER_TIMEOUTS_MAX);
  readonly #clockMicros: () => number;
  #lastMicros = 0;

  constructor({ wire, clockMicros, randomBytes, waitMs }: RunnerOptions) {
    this.wire = wire;
    this.waitMs = waitMs;
    this.randomBytes = randomBytes;
    this.#clockMicros = clockMicros;
    this.server = this.uuid();
  }

  /** Returns a random version 4 UUID in hexadecimal. */
  uuid(): string {
    const bytes = this.randomBytes(16);
    bytes[6] = ((bytes[6] as number) & 0x0f) | 0x40;
    bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80;
    return bytesToHex(bytes);
  }

  /** Returns a new UUID for an entry that the runner will delete at the end. */
  madeUuid(): string {
    const uuid = this.uuid();
    this.made.add(uuid);
    return uuid;
  }

  /** Returns a new UUID for an entry that the peer must reject. */
  refusedUuid(): string {
    const uuid = this.uuid();
    this.refused.add(uuid);
    return uuid;
  }

  now(): number {
    return this.#clockMicros();
  }

  /** Reserves `count` consecutive timestamps after all earlier ones, and returns the first. */
  nextMicros(count = 1): number {
    const first = Math.max(this.#clockMicros(), this.#lastMicros + 1);
    this.#lastMicros = first + count - 1;
    return first;
  }

  /** Receives a payload from the peer as a supplier. `awaited` names the message, in case the peer is silent. */
  receive(connection: Connection, awaited: string): Promise<Uint8Array | undefined> {
    return this.supplierTimeouts.waitFor(awaited, connection.receive());
  }
}
