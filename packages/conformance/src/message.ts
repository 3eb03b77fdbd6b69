import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";
import { booleanOf, decoded, elementsOf, encoded, hexOfLength, type Item, integerOf, textOf } from "./message-pack.js";
import { must, violation } from "./violation.js";

/*
 * Encodes the runner's messages and parses the peer's messages. UUIDs, commit IDs, hashes and digests are hexadecimal
 * strings.
 */

/** The message type numbers from section 6 of the protocol. */
export const TYPE = {
  hello: 0,
  ping: 1,
  incremental: 2,
  refresh: 3,
  subscribe: 4,
  digest: 5,
  follow: 8,
  wake: 10,
  vectorRanges: 11,
  askContacts: 13,
  pong: 16,
  domainMismatch: 17,
  noChanges: 18,
  refreshRequired: 19,
  unwilling: 20,
  begin: 21,
  chunk: 22,
  end: 23,
  changed: 24,
  rangeVerdicts: 28,
  rowPage: 29,
  error: 31,
  contacts: 34,
} as const;

/** The minor version of the protocol, from section 12. */
export const MINOR = 2;

/** The features that a `Hello` can announce, from section 13 of the protocol. */
export const FEATURE = {
  ahead: "ahead",
  contacts: "contacts",
  crc32: "crc32",
  deflate: "deflate",
  follow: "follow",
  progress: "progress",
  rules: "rules",
  site: "site",
  vectorPages: "vector-pages",
} as const;

export interface ReceivedMessage {
  readonly type: number;
  readonly fields: readonly Item[];
  readonly payload: Uint8Array;
}

export const message = (type: number, ...fields: readonly Item[]): Uint8Array => encoded([type, ...fields]);

/** Parses a received payload. Throws a `Violation` if it is not a message. */
export const readReceived = (payload: Uint8Array): ReceivedMessage => {
  const [type, ...fields] = elementsOf(decoded(payload), 1, "a message");
  return { type: integerOf(type, "a message's type"), fields, payload };
};

/** Returns a message's fields. Throws a `Violation` if there are fewer than `least` fields. */
export const fieldsOf = ({ type, fields }: ReceivedMessage, least: number): readonly Item[] =>
  elementsOf(fields, least, nameOfType(type));

export const nameOfType = (type: number): string =>
  Object.entries(TYPE).find(([, number]) => number === type)?.[0] ?? `type ${type}`;

/** Returns the received message `said` if it has the expected type. Otherwise throws a `Violation`. */
export const expectType = (said: ReceivedMessage | undefined, type: number, after: string): ReceivedMessage => {
  if (said === undefined)
    return violation(`${after}: expected ${nameOfType(type)}, but the peer closed the connection`);
  if (said.type === type) return said;
  const told = said.type === TYPE.error ? ` (${errorOf(said).code}: ${errorOf(said).message})` : "";
  return violation(`${after}: expected ${nameOfType(type)}, but got ${nameOfType(said.type)}${told}`);
};

export interface ReceivedHello {
  readonly minor: number;
  readonly domain: string;
  readonly server: string;
  readonly features: readonly string[];
  readonly requestFrameBytesMax: number;
  /** The access rights that the peer grants to a site (a partial replica). The field is nil for any other node. */
  readonly site: Item;
  /** The encoded schema of the domain, from section 13.7 of the protocol. It is nil if the peer sends none. */
  readonly domainRules: Item;
}

export const helloOf = (said: ReceivedMessage): ReceivedHello => {
  const [minor, software, domain, server, clock, features, limits, , , domainRules = null, site = null] = fieldsOf(
    said,
    7,
  );
  textOf(software, "hello.software", 255);
  integerOf(clock, "hello.clock");
  const announced = elementsOf(features, 0, "hello.features").map((item) => textOf(item, "a feature", 255));
  must(announced.length <= 64, `the peer announced ${announced.length} features, but the limit is 64`);
  const [requestFrameBytesMax = 0] = elementsOf(limits, 3, "hello.limits").map((item) => integerOf(item, "a limit"));
  return {
    minor: integerOf(minor, "hello.minor"),
    domain: hexOfLength(domain, 16, "hello.domain"),
    server: hexOfLength(server, 16, "hello.server"),
    features: announced,
    requestFrameBytesMax,
    site,
    domainRules,
  };
};

export interface OwnHello {
  readonly minor?: number;
  readonly domain: string;
  readonly server: string;
  readonly clockMicros: number;
  readonly features?: readonly string[];
  readonly replyFrameBytesMax?: number;
  /** Extra fields to append, as a later protocol version might. */
  readonly more?: readonly Item[];
}

export const helloMessage = (hello: OwnHello): Uint8Array => {
  const { domain, server, clockMicros, features = [], replyFrameBytesMax = 8 * 1024 * 1024, more = [] } = hello;
  const limits = [64 * 1024, replyFrameBytesMax, 4 * 1024 * 1024];
  const identity = [hexToBytes(domain), hexToBytes(server)];
  return message(
    TYPE.hello,
    hello.minor ?? MINOR,
    "concordat conformance",
    ...identity,
    clockMicros,
    features,
    limits,
    ...more,
  );
};

export interface VectorRow {
  readonly seen: number;
  readonly purged: number;
  readonly at: number;
  readonly hash: string;
}

/** A version vector, indexed by server UUID. */
export type Vector = ReadonlyMap<string, VectorRow>;

export const vectorOf = (item: Item | undefined, what: string): Map<string, VectorRow> => {
  const rows = new Map<string, VectorRow>();
  for (const row of elementsOf(item, 0, what)) {
    const [server, seen, purged, lineage] = elementsOf(row, 4, `a row of ${what}`);
    const [at, hash] = elementsOf(lineage, 2, "a lineage");
    const uuid = hexOfLength(server, 16, `a server of ${what}`);
    must(!rows.has(uuid), `a server is listed twice in ${what}`);
    rows.set(uuid, {
      seen: integerOf(seen, "seen"),
      purged: integerOf(purged, "purged"),
      at: integerOf(at, "a lineage's time"),
      hash: hexOfLength(hash, 8, "a lineage's hash"),
    });
  }
  return rows;
};

export const vectorItem = (vector: Vector): Item =>
  [...vector].map(([server, { seen, purged, at, hash }]) => [hexToBytes(server), seen, purged, [at, hexToBytes(hash)]]);

/**
 * Builds the version vector row for a server that has never purged anything. The lineage hash is random, because peers
 * do not interpret it.
 */
export const rowAt = (ts: number, randomBytes: (length: number) => Uint8Array): VectorRow => ({
  seen: ts,
  purged: 0,
  at: ts,
  hash: bytesToHex(randomBytes(8)),
});

export interface Cursor {
  readonly server: string;
  readonly sequence: number;
  readonly commit: string;
  readonly scan?: { readonly sequence: number; readonly uuid: string } | undefined;
  readonly written?: string | undefined;
}

export const cursorOf = (item: Item | undefined, what: string): Cursor => {
  const [server, sequence, commit, scan = null, written = null] = elementsOf(item, 3, what);
  const cursor = {
    server: hexOfLength(server, 16, `${what}: its server`),
    sequence: integerOf(sequence, `${what}: its sequence`),
    commit: hexOfLength(commit, 8, `${what}: its commit`),
    ...(written !== null && { written: hexOfLength(written, 32, `${what}: its field written`) }),
  };
  if (scan === null) return cursor;
  must(cursor.sequence === 0, `${what} has both a scan position and a feed sequence number`);
  const [number, uuid] = elementsOf(scan, 2, `${what}: its scan`);
  return {
    ...cursor,
    scan: { sequence: integerOf(number, "a scan's sequence"), uuid: hexOfLength(uuid, 16, "a scan's UUID") },
  };
};

export const cursorItem = (cursor: Cursor | undefined): Item => {
  if (cursor === undefined) return null;
  const { server, sequence, commit, scan, written } = cursor;
  const scanned = scan ? [scan.sequence, hexToBytes(scan.uuid)] : null;
  const rest = written === undefined ? (scan ? [scanned] : []) : [scanned, hexToBytes(written)];
  return [hexToBytes(server), sequence, hexToBytes(commit), ...rest];
};

export interface OwnPull {
  /** The message type. Defaults to `TYPE.incremental`. */
  readonly type?: number;
  readonly domain: string;
  readonly digest?: string;
  readonly rows: Vector;
  readonly cursor?: Cursor | undefined;
  /**
   * If true, a `Follow` request is answered only when something changes in the site's areas. See section 13.9 of the
   * protocol.
   */
  readonly isQuiet?: boolean;
}

/** Encodes an `Incremental` or `Follow` request. */
export const pullMessage = ({ type = TYPE.incremental, domain, digest, rows, cursor, isQuiet }: OwnPull): Uint8Array =>
  message(
    type,
    hexToBytes(domain),
    digest ? hexToBytes(digest) : null,
    vectorItem(rows),
    cursorItem(cursor),
    ...(isQuiet ? [true] : []),
  );

export interface ReceivedError {
  readonly code: string;
  readonly message: string;
}

export const errorOf = (said: ReceivedMessage): ReceivedError => {
  const [code, words, retryable] = fieldsOf(said, 3);
  booleanOf(retryable, "error.retryable");
  return { code: textOf(code, "error.code", 64), message: textOf(words, "error.message", 1_000) };
};
