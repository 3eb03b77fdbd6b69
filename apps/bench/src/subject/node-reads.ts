import { defineKinds, openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { median, timeOf } from "../report/measurement.js";
import { sampleAttributes, sampleUuid } from "../sample/sample-entries.js";
import { opened } from "./node.js";
import { temporaryDirectory } from "./temporary-directory.js";

/** A prime stride makes the reads visit all entries in a scattered order. */
const STRIDE = 7_919;

/** Returns the time in milliseconds to read all sample entries one at a time, by UUID or by the indexed `name`. */
export const readOneByOne = async (by: "uuid" | "name", entries: number): Promise<number> => {
  const { replica } = opened();
  const scattered = Array.from({ length: entries }, (_, read) => (read * STRIDE) % entries);
  const uuids = scattered.map(sampleUuid);
  const names = scattered.map((index) => `${sampleAttributes(index).name}`);
  return timeOf(async () => {
    if (by === "uuid") for (const uuid of uuids) expectFound(await replica.get(uuid));
    else for (const name of names) expectFound((await replica.find({ attribute: "name", value: name })).entries[0]);
  });
};

const expectFound = (entry: unknown): void => {
  if (entry === undefined) throw new Error("A sample entry is missing from the database.");
};

const kinds = defineKinds({
  person: { name: { type: "string", required: true } },
  order: { placedAt: { type: "date", required: true, ordered: true } },
});

const TRANSACTION = 1_000;
/** Every tenth entry is an order. */
const ORDER_EVERY = 10;
const ROUNDS = 200;

/**
 * Returns the median time in milliseconds to read the 20 newest orders from a database with `entries` entries of two
 * kinds.
 */
export const readFirstOfKind = async (entries: number): Promise<number> => {
  const replica = await openReplica({ storage: lmdbStorage(temporaryDirectory("kinds")), kinds });
  for (let start = 0; start < entries; start += TRANSACTION) {
    await replica.transact(async ({ kinds: { order, person } }) => {
      for (let index = start; index < start + TRANSACTION; index += 1) {
        if (index % ORDER_EVERY === 0) await order.create({ placedAt: new Date(index * 1_000) });
        else await person.create({ name: `person ${index}` });
      }
    });
  }
  const times: number[] = [];
  for (let round = 0; round < ROUNDS; round += 1)
    times.push(await timeOf(() => replica.kinds.order.query({ orderBy: "placedAt", reverse: true, limit: 20 })));
  await replica.close();
  return median(times);
};
