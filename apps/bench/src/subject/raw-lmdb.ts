import { join } from "node:path";
import { uuidToBytes } from "@concordat/crdt";
import { open, type RootDatabase } from "lmdb";
import { timeOf } from "../report/measurement.js";
import { sampleUuid } from "../sample/sample-entries.js";
import { sampleRecord } from "../sample/sample-states.js";
import { temporaryDirectory } from "./temporary-directory.js";

type Database = RootDatabase<Uint8Array, Uint8Array>;

/** Opens LMDB directly, with the same options as `storage-lmdb`. */
const openRaw = (): Database =>
  open<Uint8Array, Uint8Array>(join(temporaryDirectory("raw-lmdb"), "raw.mdb"), {
    encoding: "binary",
    keyEncoding: "binary",
    cache: false,
    overlappingSync: false,
    eventTurnBatching: false,
    noSubdir: true,
    mapSize: 2 ** 36,
  });

/** Returns the time in milliseconds to write records with random keys in one durable transaction. */
export const writeAtOnce = async (count: number): Promise<number> => {
  const database = openRaw();
  const ms = await putAll(database, sampleRecords(count));
  await database.close();
  return ms;
};

let filled: Database | undefined;

/**
 * Returns the time in milliseconds to replace `changes` of `entries` records in one durable transaction. The database
 * is reused by later calls.
 */
export const updateAtOnce = async (entries: number, changes: number, from: number): Promise<number> => {
  if (filled === undefined) {
    filled = openRaw();
    await putAll(filled, sampleRecords(entries));
  }
  return putAll(filled, sampleRecords(changes, from));
};

/** Returns the time in milliseconds to write records sequentially, each in its own durable transaction. */
export const writeOneByOne = async (count: number): Promise<number> => {
  const database = openRaw();
  const records = sampleRecords(count);
  const ms = await timeOf(async () => {
    for (const { key, value } of records) {
      await database.put(key, value);
      await database.flushed;
    }
  });
  await database.close();
  return ms;
};

/** Returns the time in milliseconds to read `count` records by key. */
export const readOneByOne = async (count: number): Promise<number> => {
  const database = openRaw();
  const records = sampleRecords(count);
  await putAll(database, records);
  const ms = await timeOf(async () => {
    for (const { key } of records) database.getBinary(key);
  });
  await database.close();
  return ms;
};

interface RawRecord {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

const putAll = (database: Database, records: readonly RawRecord[]): Promise<number> =>
  timeOf(async () => {
    await database.batch(() => {
      for (const { key, value } of records) database.put(key, value);
    });
    await database.flushed;
  });

const made: RawRecord[] = [];

/**
 * Returns the same records that a refresh writes. The records are cached, because encoding them takes longer than
 * writing them.
 */
const sampleRecords = (count: number, from = 0): readonly RawRecord[] => {
  for (let index = made.length; index < from + count; index += 1)
    made.push({ key: uuidToBytes(sampleUuid(index)), value: sampleRecord(index) });
  return made.slice(from, from + count);
};
