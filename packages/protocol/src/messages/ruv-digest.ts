import { PartedRuv, type Ruv, type RuvPart, type RuvRow, type ServerUuid } from "@concordat/crdt";
import { writtenBytes } from "../messagepack/byte-writer.js";
import type { WireRuvRow } from "./message.js";
import { VECTOR_PARTS_BYTES } from "./message-bounds.js";
import { ruvRow } from "./message-fields.js";

export type Sha256 = (bytes: Uint8Array) => Uint8Array;

/** Converts a version vector to wire rows. All-zero rows are omitted, because they carry no information. */
export const wireRows = (ruv: Iterable<readonly [ServerUuid, RuvRow]>): WireRuvRow[] =>
  [...ruv].filter(([, row]) => row.seen > 0 || row.purged > 0).map(([server, row]) => ({ server, ...row }));

/** Encodes a version vector as an array of wire rows, sorted by server UUID. */
export const ruvWireBytes = (rows: readonly WireRuvRow[]): Uint8Array =>
  writtenBytes((writer) => {
    writer.array(rows.length);
    for (const row of rows.toSorted((left, right) => (left.server < right.server ? -1 : 1))) ruvRow.write(writer, row);
  });

/** Returns the SHA-256 hash of `ruvWireBytes`, which is used for `Incremental.frozenDigest`. */
export const ruvDigest = (rows: readonly WireRuvRow[], sha256: Sha256): Uint8Array => sha256(ruvWireBytes(rows));

const PART_DIGEST_BYTES = 8;

/** Caches the digest of each version vector part, which is safe because parts are immutable. */
const digestsOfParts = new WeakMap<RuvPart, Uint8Array>();

/** The digest of a part that is empty or has only all-zero rows. */
const NO_ROWS = new Uint8Array(PART_DIGEST_BYTES);

/**
 * Returns the 8-byte digests of all parts of a version vector, for `VectorParts.digests`. Only parts that have changed
 * are hashed again.
 */
export const ruvPartDigests = (ruv: Ruv, sha256: Sha256): Uint8Array => {
  const digests = new Uint8Array(VECTOR_PARTS_BYTES);
  PartedRuv.of(ruv).parts.forEach((part, index) => {
    if (part.size > 0) digests.set(partDigest(part, sha256), index * PART_DIGEST_BYTES);
  });
  return digests;
};

/** Returns whether two results of `ruvPartDigests` have the same digest for the part at `index`. */
export const samePartDigest = (one: Uint8Array, other: Uint8Array, index: number): boolean => {
  for (let at = index * PART_DIGEST_BYTES; at < (index + 1) * PART_DIGEST_BYTES; at += 1)
    if (one[at] !== other[at]) return false;
  return true;
};

const partDigest = (part: RuvPart, sha256: Sha256): Uint8Array => {
  const known = digestsOfParts.get(part);
  if (known) return known;
  const rows = wireRows(part);
  const digest = rows.length === 0 ? NO_ROWS : ruvDigest(rows, sha256).slice(0, PART_DIGEST_BYTES);
  digestsOfParts.set(part, digest);
  return digest;
};

/** Returns the digest of a version vector that is exchanged in parts, which is the SHA-256 hash of its part digests. */
export const partedRuvDigest = (ruv: Ruv, sha256: Sha256): Uint8Array => sha256(ruvPartDigests(ruv, sha256));
