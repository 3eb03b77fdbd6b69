import type { Uuid } from "@concordat/crdt";

/** A range of UUIDs. Both ends are included. */
export interface UuidRange {
  readonly first: Uuid;
  readonly last: Uuid;
}

/** Ranges that ascend and do not overlap. */
export type UuidRanges = readonly UuidRange[];

export const rangesOfUuids = (uuids: Iterable<Uuid>): UuidRanges =>
  [...new Set(uuids)].sort().map((uuid) => ({ first: uuid, last: uuid }));

export const isInRanges = (ranges: UuidRanges, uuid: Uuid): boolean =>
  ranges.some(({ first, last }) => first <= uuid && uuid <= last);

export const subtractRanges = (ranges: UuidRanges, removed: UuidRanges): UuidRanges =>
  removed.reduce((left, other) => left.flatMap((range) => partsOutside(range, other)), ranges);

export const intersectRanges = (ranges: UuidRanges, others: UuidRanges): UuidRanges =>
  subtractRanges(ranges, subtractRanges(ranges, others));

export const uniteRanges = (ranges: UuidRanges, others: UuidRanges): UuidRanges =>
  [...ranges, ...subtractRanges(others, ranges)].sort((one, other) => (one.first < other.first ? -1 : 1));

const partsOutside = (range: UuidRange, other: UuidRange): UuidRanges => {
  const { first, last } = range;
  if (last < other.first || first > other.last) return [range];
  return [
    ...(first < other.first ? [{ first, last: addToUuid(other.first, -1) }] : []),
    ...(last > other.last ? [{ first: addToUuid(other.last, 1), last }] : []),
  ];
};

const addToUuid = (uuid: Uuid, step: number): Uuid =>
  (BigInt(`0x${uuid.replaceAll("-", "")}`) + BigInt(step))
    .toString(16)
    .padStart(32, "0")
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-") as Uuid;
