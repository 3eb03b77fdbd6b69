import { type ServerList, ServerTable, type ServerUuid } from "@concordat/crdt";
import type { ServerNames } from "../messages/message.js";
import { ProtocolError } from "../protocol-error.js";
import type { EntryLimits } from "../record/entry-record.js";
import type { PackedRecords } from "../record/packed-records.js";
import { validateEntries } from "../record/validate-entries.js";

/*
 * A supplier sends records in their stored form, which contains indexes into the supplier's own server table. A
 * consumer that supports `server-names` does not receive that whole table, but only the servers that the records refer
 * to. Each server is sent once per connection. See section 13.11 of the protocol.
 */

/**
 * The server table of a stream.
 *
 * @internal
 */
export interface StreamServers extends ServerList {
  /** Returns the index of a server, or -1 if the server is not in the table. */
  find(server: ServerUuid): number;
}

/**
 * The part of a supplier's server table that a consumer has received on one connection.
 *
 * @internal
 */
export class ReceivedServers implements StreamServers {
  /** The servers in the order in which they arrived, and each server's index in the supplier's table. */
  readonly #arrived = new ServerTable();
  readonly #indexes: number[] = [];
  readonly #arrivalOf = new Map<number, number>();

  constructor(private readonly serversMax: number) {}

  get length(): number {
    return this.#arrived.length;
  }

  at(index: number): ServerUuid | undefined {
    const arrival = this.#arrivalOf.get(index);
    return arrival === undefined ? undefined : this.#arrived.at(arrival);
  }

  find(server: ServerUuid): number {
    return this.#indexes[this.#arrived.find(server)] ?? -1;
  }

  /**
   * Adds the servers from a `ServerNames` message. Throws a `shape` error if an index or a server has already been
   * received.
   */
  add({ names }: ServerNames): void {
    for (const { index, server } of names) {
      if (index >= this.serversMax)
        throw invalidName(`the index ${index}, but the limit is ${this.serversMax} servers`);
      if (this.#arrivalOf.has(index) || this.#arrived.has(server))
        throw invalidName(`the index ${index} for server ${server}, but has already sent that index or that server`);
      this.#arrivalOf.set(index, this.#arrived.indexOf(server));
      this.#indexes.push(index);
    }
  }
}

const invalidName = (what: string): ProtocolError =>
  new ProtocolError("shape", `The partner sent ${what}.`, { blame: "peer" });

/**
 * Returns the indexes of the servers that the given valid records refer to, without decoding the records.
 *
 * @internal
 */
export const serverIndexesIn = (
  records: PackedRecords,
  table: ServerList,
  limits: EntryLimits,
): ReadonlySet<number> => {
  const named = new Set<number>();
  const at = (index: number): ServerUuid | undefined => {
    named.add(index);
    return table.at(index);
  };
  validateEntries(records, { length: table.length, at }, limits);
  return named;
};

/** The size of one server in a `ServerNames` message, in bytes. */
const NAME_BYTES_MAX = 24;
/**
 * If a chunk is at least this many times larger than the unsent part of the server table, that part is sent in full.
 * This is faster than searching the records for servers.
 */
const CHUNK_PER_TABLE_MIN = 8;

/**
 * Tracks which servers in the supplier's `table` have been sent to a consumer on one connection.
 *
 * @internal
 */
export class SentServers {
  /** All servers before this index have been sent, as have the servers in `#others`. */
  #sentBelow = 0;
  readonly #others = new Set<number>();

  /** @param limits the limits of stored records. */
  constructor(
    private readonly table: ServerList,
    private readonly limits: EntryLimits,
    private readonly namesEachMax: number,
  ) {}

  /**
   * Returns the messages that must precede a chunk, and marks their servers as sent.
   *
   * @param named the result of `serverIndexesIn` for the records, if the caller has it.
   */
  namesBefore(records: PackedRecords, named?: ReadonlySet<number>): ServerNames[] {
    const [start, end] = [this.#sentBelow, this.table.length];
    const sendsRest = (end - start) * NAME_BYTES_MAX * CHUNK_PER_TABLE_MIN <= records.bytes.length;
    const due = sendsRest
      ? Array.from({ length: end - start }, (_, at) => start + at)
      : (named ?? serverIndexesIn(records, this.table, this.limits));
    const indexes = [...due].filter((index) => index >= start && !this.#others.has(index));
    if (sendsRest) this.#sentBelow = end;
    else for (const index of indexes) this.#others.add(index);
    const messages: ServerNames[] = [];
    for (let first = 0; first < indexes.length; first += this.namesEachMax) {
      const some = indexes.slice(first, first + this.namesEachMax);
      messages.push({
        type: "server-names",
        names: some.map((index) => ({ index, server: this.table.at(index) as ServerUuid })),
      });
    }
    return messages;
  }
}
