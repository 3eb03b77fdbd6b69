import type { ServerList, ServerUuid } from "@concordat/crdt";
import { malformed } from "../messagepack/malformed.js";
import type { WireReader } from "../messagepack/wire-reader.js";
import { ProtocolError } from "../protocol-error.js";
import type { EntryLimits } from "./entry-record.js";

/** Reads the change IDs in a record, and collects the timestamp summary that `ValidatedEntry` reports. */
export class ChangeIdReader {
  /**
   * The server and position of the most recently read change ID. They are cached because most attributes share one
   * change ID.
   */
  #server: ServerUuid | undefined;
  #index = 0;
  #start = 0;
  #length = 0;
  /** These three fields are reported in `ValidatedEntry`, and `begin` resets them. */
  newestMicros = 0;
  newestOwnMicros = 0;
  isEarly = false;
  /** The timestamp of the most recently read change ID. */
  micros = 0;

  constructor(
    private readonly reader: WireReader,
    private readonly servers: ServerList,
    private readonly limits: EntryLimits,
    private readonly where: () => string,
  ) {}

  begin(): void {
    this.#length = 0;
    this.newestMicros = 0;
    this.newestOwnMicros = 0;
    this.isEarly = false;
  }

  /** Reads a change ID and returns its server. Its timestamp is stored in `micros`. */
  take(): ServerUuid {
    const reader = this.reader;
    const start = reader.at;
    if (this.#length > 0 && reader.repeats(this.#start, this.#length)) return this.#server as ServerUuid;
    if (reader.array() !== 2) malformed("expected an array of 2 elements", start);
    const server = this.takeServer();
    this.takeMicros();
    this.#start = start;
    this.#length = reader.at - start;
    return server;
  }

  takeServer(): ServerUuid {
    const start = this.reader.at;
    this.#length = 0;
    this.#index = this.reader.integer();
    this.#server = this.servers.at(this.#index);
    return (
      this.#server ??
      malformed(`server index ${this.#index} is outside the server table of length ${this.servers.length}`, start)
    );
  }

  /** Reads a change timestamp for the most recently read server. Throws `clock_skew` if it is too far in the future. */
  takeMicros(): void {
    const { changeMicrosMax, ownIndex, claimedMicros, claimedMicrosAt } = this.limits;
    const micros = this.reader.integer();
    this.micros = micros;
    if (micros > this.newestMicros) this.newestMicros = micros;
    if (this.#index === ownIndex && micros > this.newestOwnMicros) this.newestOwnMicros = micros;
    const claimed = claimedMicros ? (claimedMicros[this.#index] ?? 0) : claimedMicrosAt?.(this.#index);
    if (claimed !== undefined && micros > claimed) this.isEarly = true;
    if (changeMicrosMax === undefined || micros <= changeMicrosMax) return;
    throw new ProtocolError(
      "clock_skew",
      `${this.where()}: a change has the timestamp ${micros} µs, but the latest accepted timestamp is ${changeMicrosMax} µs. ` +
        "Check the clocks of this node and the node that wrote the change. The change will be requested again.",
      { blame: "peer", retryable: true },
    );
  }
}
