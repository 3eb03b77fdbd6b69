import { type ServerUuid, writtenRegister } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { expect, test } from "vitest";
import { type KeptLoser, keepLosers, withKeptLosers } from "./kept-losers.js";

const server = "11111111-1111-4111-8111-111111111111" as ServerUuid;
const changeId = { ts: 1_000_000, server };

const losersOf = (rows: readonly KeptLoser[]) => {
  const state = { register: writtenRegister(undefined, changeId, encodeValue("winner")) };
  return withKeptLosers(keepLosers(state, rows, changeId)).register?.siblings.map((one) => one.changeId.ts);
};

test("a note adds each older value once, newest first", () => {
  const values = [
    [1, "a"],
    [2, "winner"],
    [3, "b"],
    [4, "a"],
    [2_000_000, "newer"],
  ] as const;
  expect(losersOf(values.map(([ts, value]) => [ts, server, false, value]))).toEqual([3, 1]);
});

test("a note as large as an entry, which a site can send, is readable", () => {
  const rows = Array.from({ length: 80_000 }, (_, at): KeptLoser => [at, server, false, at]);
  expect(losersOf(rows)).toHaveLength(rows.length);
});
