import { conflictUuid, type DomainUuid, type EntryState, type ServerUuid } from "@concordat/crdt";
import type { Begin, WireRuvRow } from "../messages/message.js";
import { ProtocolError } from "../protocol-error.js";

/** The properties that the consumer expects a stream to have, given its request. */
export interface ExpectedStream {
  readonly kind: Begin["kind"];
  readonly domainUuid: DomainUuid;
  /** The consumer's server table. */
  readonly known: { readonly servers: { readonly length: number }; has(server: ServerUuid): boolean };
  /**
   * The maximum size of a version vector on the wire. If this node's vector listed more servers than this, the node
   * could no longer pull from any partner.
   */
  readonly serversMax: number;
}

/**
 * Rejects a stream that does not match the request, or whose version vector is inconsistent. See section 7.4 of the
 * protocol.
 *
 * @throws ProtocolError `false_claim`.
 *
 * @internal
 */
export const refuseFalseBegin = (begin: Begin, { kind, domainUuid, known, serversMax }: ExpectedStream): void => {
  if (begin.kind !== kind) throw falseClaim(`started a stream of type ${begin.kind}, but the request was for ${kind}`);
  if (begin.domainUuid !== domainUuid)
    throw falseClaim(`sent a stream for domain ${begin.domainUuid}, but the request was for domain ${domainUuid}`);
  for (const row of begin.rows) refuseFalseRow(row);
  const named = [...begin.servers, ...begin.rows.map(({ server }) => server)];
  const added = new Set<ServerUuid>(named.filter((server) => !known.has(server))).size;
  refuseTooManyServers(known.servers.length, added, serversMax);
};

/**
 * Rejects a stream whose new servers would raise the number of known servers above the limit.
 *
 * @throws ProtocolError `false_claim`.
 * @internal
 */
export const refuseTooManyServers = (known: number, added: number, serversMax: number): void => {
  const count = known + added;
  if (added === 0 || count <= serversMax) return;
  throw falseClaim(
    `listed new servers that would raise the total to ${count}, but the limit for a version vector is ${serversMax}`,
  );
};

/** Rejects a version vector row whose `purged` or lineage timestamp is later than `seen`. */
export const refuseFalseRow = ({ server, seen, purged, lineage }: WireRuvRow): void => {
  if (purged > seen)
    throw falseClaim(
      `claims to have purged changes of server ${server} up to ${purged}, but has only seen them up to ${seen}`,
    );
  if (lineage.at > seen)
    throw falseClaim(
      `reports a commit by server ${server} at ${lineage.at}, but has only seen its changes up to ${seen}`,
    );
};

/**
 * Rejects the loser of a UUID conflict if its new UUID is not correctly derived from its original UUID.
 *
 * @throws ProtocolError `false_claim`.
 *
 * @internal
 */
export const refuseFalsePlace = ({ uuid, conflictOf, createdAt }: EntryState): void => {
  if (conflictOf === undefined || conflictUuid(conflictOf, createdAt) === uuid) return;
  throw falseClaim(
    `sent entry ${uuid} as the loser of a conflict over UUID ${conflictOf}, but its UUID was not derived correctly`,
  );
};

const falseClaim = (what: string): ProtocolError =>
  new ProtocolError("false_claim", `The partner sent inconsistent data. It ${what}.`, { blame: "peer" });
