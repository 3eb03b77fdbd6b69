import { type Operation, operationsOf } from "@concordat/storage";
import { describe, expect, it } from "vitest";
import { batchOf, decodeRecords, encodeRecord } from "./log-record.js";
import { packBatch } from "./packed-batch.js";

const put = (name: string, value: string): Operation => ({ key: Buffer.from(name), value: Buffer.from(value) });
const deletion = (name: string): Operation => ({ key: Buffer.from(name), value: undefined });

const groups = [[put("a", "1"), deletion("b")], [put("c", "")], [deletion("a"), put("a", "2"), put("d", "dd")]];
const records = groups.map((operations, at) => encodeRecord([packBatch({ operations })], 7, at + 1));
const whole = Buffer.concat(records);
const bytesBefore = (record: number): number => Buffer.concat(records.slice(0, record)).length;

const operationsIn = (log: Buffer, after = 7): Operation[] =>
  decodeRecords(log, after).batches.flatMap((batch) => operationsOf(batch));

/** Converts operations to plain arrays, so that they can be compared by content. */
const plain = (operations: readonly Operation[]) =>
  operations.map(({ key, value }) => ({ key: [...key], value: value && [...value] }));

describe("log records", () => {
  it("reads log records back unchanged, regardless of the bytes that follow them", () => {
    const rest = Buffer.alloc(300, 0xa5);
    expect(plain(operationsIn(Buffer.concat([whole, rest])))).toEqual(plain(groups.flat()));
    expect(decodeRecords(Buffer.concat([whole, rest]), 7).end).toBe(whole.length);
  });

  it("combines several commits into one log record", () => {
    const batches = groups.map((operations) => packBatch({ operations }));
    const record = encodeRecord(batches, 7, 1);
    expect(plain(operationsIn(Buffer.from(record)))).toEqual(plain(groups.flat()));
    expect(plain(operationsOf(batchOf(record)))).toEqual(plain(groups.flat()));
  });

  it("ignores log records that were written after a different LMDB transaction", () => {
    for (const after of [0, 6, 8]) expect(operationsIn(whole, after)).toEqual([]);
    const restarted = Buffer.concat([encodeRecord([packBatch({ operations: [put("e", "5")] })], 8, 4), whole]);
    expect(plain(operationsIn(restarted, 8))).toEqual(plain([put("e", "5")]));
  });

  it("ignores a truncated log record and reads the records before it", () => {
    for (let bytes = 0; bytes < whole.length; bytes++) {
      const count = [1, 2, 3].filter((record) => bytesBefore(record) <= bytes).length;
      const torn = Buffer.concat([whole.subarray(0, bytes), Buffer.alloc(whole.length)]);
      expect(plain(operationsIn(torn))).toEqual(plain(groups.slice(0, count).flat()));
    }
  });

  it("never misreads a corrupt log record, and reports corruption if another record follows it", () => {
    for (let at = 0; at < whole.length; at++) {
      const damaged = Buffer.from(whole);
      damaged[at] = (damaged[at] ?? 0) ^ 0x10;
      const record = [1, 2].filter((index) => bytesBefore(index) <= at).length;
      expect(plain(operationsIn(damaged))).toEqual(plain(groups.slice(0, record).flat()));
      expect(decodeRecords(damaged, 7).isDamaged).toBe(record < 2);
    }
  });
});
