import type { ChangeId, Uuid } from "@concordat/crdt";
import type { KeyRange } from "@concordat/storage";
import { entryKey } from "./key-space.js";

/*
 * The UUID of a history record is `ffffffff-TTTT-8TTT-8TTT-TTTTNNNNNNNN`. The digits T are the time of its transaction,
 * so the records form one range of keys that is sorted by time. N is a number that is derived from the writer, plus the
 * position of the record within its transaction. The UUID at position 0 is the ID of the transaction.
 */

const PREFIX = "ffffffff-";
const RECORD_UUID = /^ffffffff-[01][0-9a-f]{3}-8[0-9a-f]{3}-8[0-9a-f]{3}-[0-9a-f]{12}$/;
const NUMBER_DIGITS = 8;

const uuidAt = (micros: number, number: number): Uuid => {
  const time = micros.toString(16).padStart(14, "0");
  const tail = time.slice(10) + number.toString(16).padStart(NUMBER_DIGITS, "0");
  return `${PREFIX}${time.slice(0, 4)}-8${time.slice(4, 7)}-8${time.slice(7, 10)}-${tail}` as Uuid;
};

const numberOf = (uuid: Uuid): number => Number.parseInt(uuid.slice(-NUMBER_DIGITS), 16);

/** Returns the ID of a transaction. The highest bit of its number is clear, which leaves room for the positions. */
export const transactionIdOf = ({ ts, server }: ChangeId): Uuid =>
  uuidAt(ts, Number.parseInt(server.slice(0, NUMBER_DIGITS), 16) >>> 1);

/** Returns the UUID of the record that is `distance` positions after the record `uuid`, or before it if negative. */
export const recordUuidFrom = (uuid: Uuid, distance: number): Uuid =>
  distance === 0 ? uuid : uuidAt(microsOfRecord(uuid), (numberOf(uuid) + distance) >>> 0);

export const recordUuidAt = (uuid: Uuid, micros: number): Uuid => uuidAt(micros, numberOf(uuid));

export const isRecordUuid = (uuid: string): boolean => uuid.startsWith(PREFIX) && RECORD_UUID.test(uuid);

export const microsOfRecord = (uuid: Uuid): number =>
  Number.parseInt(uuid.slice(9, 13) + uuid.slice(15, 18) + uuid.slice(20, 23) + uuid.slice(24, 28), 16);

/** The earliest UUID that a record from the time `micros` can have. */
export const firstRecordUuidAt = (micros: number): Uuid => uuidAt(micros, 0);

/** Returns the range of the records from `sinceMicros` to `untilMicros`, both inclusive. */
export const recordsBetween = (sinceMicros: number, untilMicros: number): KeyRange => ({
  from: entryKey(firstRecordUuidAt(sinceMicros)),
  to: entryKey(firstRecordUuidAt(untilMicros + 1)),
});

/** The range of all records. It can also contain ordinary entries, because applications may choose any UUID. */
export const RECORD_RANGE = {
  from: entryKey("ffffffff-0000-8000-8000-000000000000" as Uuid),
  to: entryKey("ffffffff-2000-0000-0000-000000000000" as Uuid),
} as const;

/** Returns whether the UUID at `offset` may lie in `RECORD_RANGE`. This check runs for every entry that is written. */
export const isNearRecords = (bytes: Uint8Array, offset: number): boolean =>
  bytes[offset] === 0xff && bytes[offset + 1] === 0xff && bytes[offset + 2] === 0xff && bytes[offset + 3] === 0xff;

/*
 * A short ID is the low 32 bits of the time, multiplied by an odd number. The multiplication makes the IDs of
 * consecutive transactions look different, so that a typing error does not select a neighbour. It can be reversed, so a
 * short ID is found without reading every record.
 */
const SCRAMBLE = 0x9e3779b1;
const UNSCRAMBLE = 0x0e8b2f51;

/** The interval at which the times with one short ID repeat, which is about 72 minutes. */
export const SHORT_ID_PERIOD_MICROS = 2 ** 32;

export const shortIdOf = (id: Uuid): string =>
  (Math.imul(microsOfRecord(id) % SHORT_ID_PERIOD_MICROS, SCRAMBLE) >>> 0).toString(16).padStart(8, "0");

/** Returns the earliest time with the given short ID, or `undefined` if `text` is not a short ID. */
export const microsOfShortId = (text: string): number | undefined =>
  /^[0-9a-f]{8}$/i.test(text) ? Math.imul(Number.parseInt(text, 16), UNSCRAMBLE) >>> 0 : undefined;
