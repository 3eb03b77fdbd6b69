import { differingRows, PartedRuv, type Ruv, type ServerUuid } from "@concordat/crdt";

/**
 * Maps the server indexes in stored records to server UUIDs. The table is append-only, so that old records stay
 * readable.
 */
export class ServerTable {
  readonly #servers: ServerUuid[];
  readonly #indexes: Map<ServerUuid, number>;
  #ruv: Ruv = PartedRuv.EMPTY;
  #seenMicros: number[] = [];

  constructor(servers: readonly ServerUuid[]) {
    this.#servers = [...servers];
    this.#indexes = new Map(servers.map((server, index) => [server, index]));
  }

  get servers(): readonly ServerUuid[] {
    return this.#servers;
  }

  has(server: ServerUuid): boolean {
    return this.#indexes.has(server);
  }

  /** Returns the index of a server, and adds the server if it is new. */
  readonly indexOf = (server: ServerUuid): number => {
    const known = this.#indexes.get(server);
    if (known !== undefined) return known;
    this.#indexes.set(server, this.#servers.length);
    return this.#servers.push(server) - 1;
  };

  /**
   * Returns the `seen` times of `ruv` by server index. It recomputes only the rows that differ from the previous call.
   */
  seenMicros(ruv: Ruv): number[] {
    for (const server of this.#servers.slice(this.#seenMicros.length))
      this.#seenMicros.push(this.#ruv.get(server)?.seen ?? 0);
    for (const [server] of differingRows(this.#ruv, ruv)) this.#observeSeen(server, 0);
    for (const [server, { seen }] of differingRows(ruv, this.#ruv)) this.#observeSeen(server, seen);
    this.#ruv = ruv;
    return this.#seenMicros.slice();
  }

  #observeSeen(server: ServerUuid, seen: number): void {
    const index = this.#indexes.get(server);
    if (index !== undefined) this.#seenMicros[index] = seen;
  }
}
