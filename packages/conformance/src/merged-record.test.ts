import compact from "@concordat/protocol/vectors/compact-counters.json" with { type: "json" };
import merges from "@concordat/protocol/vectors/merges.json" with { type: "json" };
import { hexToBytes } from "@noble/hashes/utils.js";
import { expect, test } from "vitest";
import { type DescribedRecord, describeRecord } from "./described-record.js";
import { mergeRecords } from "./merged-record.js";
import { decoded } from "./message-pack.js";
import { findDifference } from "./record-difference.js";

const servers = merges.servers.map((server) => server.replaceAll("-", ""));
const read = (hex = ""): DescribedRecord => describeRecord(decoded(hexToBytes(hex)), servers);
const vectors = [...merges.vectors, ...compact.merges].filter(({ joined }) => joined?.length === 1);

test.each(vectors)("merges the vector $name in both orders", ({ left, right, joined }) => {
  const expected = read(joined?.[0]);
  expect(findDifference(mergeRecords(read(left), read(right)), expected)).toBeUndefined();
  expect(findDifference(mergeRecords(read(right), read(left)), expected)).toBeUndefined();
});

test("finds a difference exactly if two records have different bytes", () => {
  const records = vectors
    .flatMap(({ left, right, joined = [] }) => [left, right, ...joined])
    .map((hex) => ({ hex, record: read(hex) }));
  for (const one of records) {
    const equal = records.filter(({ record }) => findDifference(record, one.record) === undefined);
    expect(equal).toEqual(records.filter(({ hex }) => hex === one.hex));
  }
});

test("names the first path that differs, with its decoded value", () => {
  const { left, right } = vectors.find(({ name }) => name === "register-same-server") ?? {};
  expect(findDifference(read(left), read(right))).toBe(
    'attributes.a.register[c0c0c0c0@1753000000000002] is missing, but should be "y"',
  );
});
