import { PlainRecord } from "./plain-record.js";

/** A register with a single version in the record of a live entry. Timestamps are in microseconds. */
export interface PlainRegister {
  readonly createdMicros: number;
  /** The writer's index in the server table. */
  readonly server: number;
  readonly micros: number;
  /** The encoded value as a view of the record, or `undefined` if the value was removed. */
  readonly value: Uint8Array | undefined;
}

/**
 * Finds one attribute in a validated record without decoding it. Returns `undefined` if the attribute does not exist,
 * and `not-plain` if the caller must decode the entry.
 *
 * @internal
 */
export const plainRegister = (record: Uint8Array, name: string): PlainRegister | "not-plain" | undefined => {
  const entry = new PlainRecord(record);
  const createdMicros = entry.micros;
  const count = entry.attributes();
  if (count === undefined) return "not-plain";
  for (let left = count; left > 0; left -= 1) {
    const next = entry.next();
    if (next === undefined) {
      if (entry.other() === name) return "not-plain";
      continue;
    }
    const start = entry.reader.at;
    const end = entry.value();
    if (next.text !== name) continue;
    const { server, micros, hasValue } = entry;
    return { createdMicros, server, micros, value: hasValue ? record.subarray(start, end) : undefined };
  }
  return undefined;
};
