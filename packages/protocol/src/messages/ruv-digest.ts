import {
  differingPackedRows,
  type PackedRow,
  PartedRuv,
  packedRowsOf,
  RUV_PARTS,
  type Ruv,
  type RuvRow,
  type ServerUuid,
  unpackRow,
} from "@concordat/crdt";
import { writtenBytes } from "../messagepack/byte-writer.js";
import type { WireRuvRow } from "./message.js";
import { VECTOR_PARTS_BYTES } from "./message-bounds.js";
import { ruvRow } from "./message-fields.js";

export type Sha256 = (bytes: Uint8Array) => Uint8Array;

/**
 * Converts a version vector to wire rows. All-zero rows are omitted, because they carry no information.
 *
 * @internal
 */
export const wireRows = (ruv: Iterable<readonly [ServerUuid, RuvRow]>): WireRuvRow[] =>
  [...ruv].filter(([, row]) => row.seen > 0 || row.purged > 0).map(([server, row]) => ({ server, ...row }));

/**
 * Encodes a version vector as an array of wire rows, sorted by server UUID.
 *
 * @internal
 */
export const ruvWireBytes = (rows: readonly WireRuvRow[]): Uint8Array =>
  writtenBytes((writer) => {
    writer.array(rows.length);
    for (const row of rows.toSorted((left, right) => (left.server < right.server ? -1 : 1))) ruvRow.write(writer, row);
  });

/**
 * Returns the SHA-256 hash of `ruvWireBytes`, which is used for `Incremental.frozenDigest`.
 *
 * @internal
 */
export const ruvDigest = (rows: readonly WireRuvRow[], sha256: Sha256): Uint8Array => sha256(ruvWireBytes(rows));

const PART_DIGEST_BYTES = 8;

/** Caches the part digests of each vector, which is safe because vectors are immutable. */
const digestsOfVectors = new WeakMap<PartedRuv, Uint8Array>();

/** The most recently hashed vector. A new connection usually needs digests for a nearly identical vector. */
let lastHashed: WeakRef<PartedRuv> | undefined;

/**
 * Returns the 8-byte digests of all parts of a version vector, for `VectorParts.digests`. A part has an all-zero digest
 * if none of its rows covers any change.
 *
 * @internal
 */
export const ruvPartDigests = (ruv: Ruv, sha256: Sha256): Uint8Array =>
  partDigestsNear(PartedRuv.of(ruv), [], sha256).slice();

/**
 * Like `ruvPartDigests`, but reuses digests from the previously hashed vectors in `similar` wherever a part is
 * identical.
 */
export const partDigestsNear = (
  ruv: PartedRuv,
  similar: readonly (PartedRuv | undefined)[],
  sha256: Sha256,
): Uint8Array => {
  const cached = digestsOfVectors.get(ruv);
  if (cached) return cached;
  const digests = new Uint8Array(VECTOR_PARTS_BYTES);
  const isMissing = new Array<boolean>(RUV_PARTS).fill(true);
  const hashed = similar.filter((other) => other && digestsOfVectors.has(other));
  for (const other of hashed.length > 0 ? hashed : [lastHashed?.deref()]) {
    const known = other && digestsOfVectors.get(other);
    if (known === undefined || other === undefined || !isMissing.includes(true)) continue;
    const differs = differingParts(ruv, other);
    for (let part = 0; part < RUV_PARTS; part += 1) {
      if (!isMissing[part] || differs[part]) continue;
      isMissing[part] = false;
      for (let at = part * PART_DIGEST_BYTES; at < (part + 1) * PART_DIGEST_BYTES; at += 1)
        digests[at] = known[at] as number;
    }
  }
  for (const [part, rows] of rowsOfParts(ruv, isMissing))
    if (rows.length > 0) digests.set(ruvDigest(rows, sha256).subarray(0, PART_DIGEST_BYTES), part * PART_DIGEST_BYTES);
  digestsOfVectors.set(ruv, digests);
  lastHashed = new WeakRef(ruv);
  return digests;
};

/** Returns the index of the part that contains a row. The index is the first byte of the row's server UUID. */
export const partOfRow = (row: PackedRow): number => (row[0] as number) >>> 24;

/** Returns the wire rows of each selected part that is not empty. */
export const rowsOfParts = (ruv: PartedRuv, isSelected: readonly boolean[]): Map<number, WireRuvRow[]> => {
  const parts = new Map<number, WireRuvRow[]>();
  for (const row of isSelected.includes(true) ? packedRowsOf(ruv) : []) {
    const part = partOfRow(row);
    if (!isSelected[part]) continue;
    const rows = parts.get(part) ?? [];
    rows.push(...wireRows([unpackRow(row)]));
    parts.set(part, rows);
  }
  return parts;
};

const differingParts = (one: PartedRuv, other: PartedRuv): boolean[] => {
  const differs = new Array<boolean>(RUV_PARTS).fill(false);
  for (const row of differingPackedRows(one, other)) differs[partOfRow(row)] = true;
  for (const row of differingPackedRows(other, one)) differs[partOfRow(row)] = true;
  return differs;
};

/** Returns whether two results of `ruvPartDigests` have the same digest for the part at `index`. */
export const samePartDigest = (one: Uint8Array, other: Uint8Array, index: number): boolean => {
  for (let at = index * PART_DIGEST_BYTES; at < (index + 1) * PART_DIGEST_BYTES; at += 1)
    if (one[at] !== other[at]) return false;
  return true;
};

/**
 * Returns the digest of a version vector that is exchanged in parts, which is the SHA-256 hash of its part digests.
 *
 * @internal
 */
export const partedRuvDigest = (ruv: Ruv, sha256: Sha256): Uint8Array => sha256(ruvPartDigests(ruv, sha256));
