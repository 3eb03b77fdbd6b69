import { timedUuid, UUID_BYTES } from "@concordat/crdt";
import type { KeyRange, Row, Snapshot } from "@concordat/storage";
import { ALL_ENTRIES, entryKey, entryKeyOfBytes } from "./key-space.js";
import { firstRowOf, type Pages, pageOf } from "./snapshot-reads.js";

/** The number of neighbouring entries that one step of a sample reads. */
const RUN_ROWS = 32;

/** The UUIDs of a large transaction run slightly ahead of the database's clock. */
const LEAD_MICROS = 60_000_000;

/**
 * Yields every entry row once, in an order in which the first pages are spread over the whole database. The first rows
 * in UUID order would be no sample, because time-ordered UUIDs put the oldest entries there.
 */
export async function* samplePages(snapshot: Snapshot, clockMicros: number): Pages {
  // Among many random UUIDs, the time-ordered ones occupy a tiny range, which ends at this key.
  const now = entryKey(timedUuid(clockMicros + LEAD_MICROS, new Uint8Array(UUID_BYTES)));
  const ranges: KeyRange[] = [
    { from: ALL_ENTRIES.from, to: now },
    { from: now, to: ALL_ENTRIES.to },
  ];
  // The loop also visits the ranges that it appends.
  for (const range of ranges) {
    const { more, rows } = await pageOf(snapshot, { ...range, reverse: true }, RUN_ROWS);
    if (rows.length > 0) yield rows;
    const first = more ? await firstRowOf(snapshot, range) : undefined;
    if (first === undefined) continue;
    const { key: to } = rows.at(-1) as Row;
    const middle = keyBetween(first.key, to);
    ranges.push({ from: first.key, to: middle }, { from: middle, to });
  }
}

/** Returns the entry key that lies halfway between two others. */
const keyBetween = (low: Uint8Array, high: Uint8Array): Uint8Array => {
  const numberOf = (key: Uint8Array): bigint => key.reduce((sum, byte) => (sum << 8n) + BigInt(byte), 0n);
  const middle = (numberOf(low) + numberOf(high)) / 2n;
  const byteAt = (at: number): number => Number((middle >> BigInt(8 * (UUID_BYTES - 1 - at))) & 255n);
  return entryKeyOfBytes(Uint8Array.from({ length: UUID_BYTES }, (_, at) => byteAt(at)));
};
