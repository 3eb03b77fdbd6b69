import { countRowsOutside, type DomainUuid, type Ruv, type ServerTable, type ServerUuid } from "@concordat/crdt";
import {
  type Begin,
  readStream,
  refuseFalseBegin,
  refuseTooManyServers,
  type ServerNames,
  type StreamHashes,
  type StreamStep,
} from "@concordat/protocol";
import type { Session } from "../session/session.js";
import type { BegunStream } from "./pull-request.js";

/** The server table that a stream adds to, and the table's maximum size. */
export interface TableLimit {
  readonly table: ServerTable;
  readonly serversMax: number;
}

/**
 * Rejects a stream that does not match the request, or whose version vector is inconsistent or too large.
 *
 * @throws ProtocolError `false_claim`.
 */
export const rejectFalseStream = (
  begin: BegunStream,
  expected: { readonly kind: Begin["kind"]; readonly domainUuid: DomainUuid },
  { serversMax, table }: TableLimit,
): void => {
  refuseFalseBegin({ ...begin, ...begin.unchecked }, { ...expected, known: table, serversMax });
  refuseTooManyServers(table.length, countRowsOutside(begin.ruv, table), serversMax);
};

/**
 * Yields the chunks of a stream, and adds the servers that the supplier introduces during the stream to the session's
 * server table.
 *
 * @throws ProtocolError the errors of `readStream`, or `false_claim` if the new servers exceed `limit`.
 */
export const streamSteps = (
  { conversation, named, supplier }: Session,
  begin: BegunStream,
  hashes: StreamHashes,
  limit?: TableLimit,
): AsyncGenerator<StreamStep> => {
  const known = limit?.table.length ?? 0;
  let added = 0;
  const onServerNames = (message: ServerNames): void => {
    named.add(message);
    if (limit === undefined) return;
    added += message.names.filter(({ server }) => !limit.table.has(server)).length;
    refuseTooManyServers(known, added, limit.serversMax);
  };
  return readStream({ conversation, supplier, begin, hashes, onServerNames });
};

/** Returns a function that maps a server's index in the stream to its latest `seen` time across all `vectors`. */
export const claimedByIndex = ({ servers }: BegunStream, ...vectors: readonly Ruv[]): ((index: number) => number) => {
  const cached = new Map<number, number>();
  return (index) => {
    let micros = cached.get(index);
    if (micros !== undefined) return micros;
    const server = servers.at(index) as ServerUuid;
    micros = Math.max(...vectors.map((ruv) => ruv.get(server)?.seen ?? 0));
    if (cached.size === CACHED_TIMES_MAX) cached.clear();
    cached.set(index, micros);
    return micros;
  };
};

const CACHED_TIMES_MAX = 8_192;
