import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { applyStream } from "../src/consumer.js";
import { mergeInto } from "../src/merge.js";
import { bytesOf, hexOf } from "../src/message-pack.js";
import { readMessage, TYPE } from "../src/messages.js";
import { readAttributes } from "../src/read.js";
import { readRecord, writeRecord } from "../src/record.js";
import { Replica } from "../src/replica.js";
import { supply } from "../src/supplier.js";

export const vectorFile = (name) =>
  JSON.parse(readFileSync(new URL(`../../../packages/protocol/vectors/${name}.json`, import.meta.url), "utf8"));

/** The server table of the purge vectors extends the table of the other files. */
const servers = vectorFile("purges").servers.map((server) => server.replaceAll("-", ""));
const decode = (hex) => readRecord(bytesOf(hex), servers, Number.MAX_SAFE_INTEGER);
const encode = (entry) => (entry ? hexOf(writeRecord(entry, (server) => servers.indexOf(server))) : null);

const NO_LINEAGE = { at: 0, hash: "00".repeat(8) };

export const parseRows = (rows) =>
  new Map(
    rows.map(({ server, seen, purged, lineage = NO_LINEAGE }) => [
      server.replaceAll("-", ""),
      { seen, purged, ...lineage },
    ]),
  );

const createReplica = (records, rows = []) => {
  const replica = new Replica();
  replica.commit(records.map(decode));
  return Object.assign(replica, { rows: parseRows(rows), needsRefresh: false });
};

const firstRecord = (replica) => encode([...replica.entries.values()][0]);

/** Applies a stream. An empty chunk follows the records, because the peer holds back the last chunk until `End`. */
const receiveStream = async (replica, { supplier: rows, records = [], isInterrupted = false }) => {
  const [supplier] = servers;
  const cursor = (sequence) => ({ server: supplier, sequence, commit: "00".repeat(8) });
  const digest = createHash("sha256")
    .update(bytesOf(records.join("")))
    .digest("hex");
  const messages = [
    { type: TYPE.chunk, cursor: cursor(1), records: records.map(bytesOf) },
    { type: TYPE.chunk, cursor: cursor(2), records: [] },
    ...(isInterrupted ? [] : [{ type: TYPE.end, cursor: cursor(2), count: records.length, digest }]),
  ];
  const connection = { receive: async () => messages.shift() };
  const applying = applyStream({ connection, replica, supplier }, { servers, rows: parseRows(rows), head: 2 });
  await (isInterrupted ? expect(applying).rejects.toThrow() : applying);
};

/** Returns the first reply to an `Incremental` with the given rows. */
const requestChanges = async (replica, rows) => {
  const requests = [{ type: TYPE.incremental, domain: replica.domain, rows: parseRows(rows) }];
  const replies = [];
  const connection = {
    exchangeHello: async () => ({ limits: [0, 65_536] }),
    receive: async () => requests.shift(),
    send: async (payload) => replies.push(readMessage(payload, Object.values(TYPE))),
    end: () => undefined,
  };
  await supply(connection, replica);
  return replies[0];
};

const merge = (...records) => {
  const held = new Map();
  for (const record of records)
    mergeInto(
      (id) => held.get(id),
      (one) => held.set(one.uuid, one),
      decode(record),
    );
  return [...held.values()].map(encode).sort();
};

/** For each file of test vectors that describes a replica's behaviour, the function that checks one vector. */
export const CHECKS = {
  merges: ({ left, right, joined, error }) => {
    if (error) expect(() => merge(left, right)).toThrow(expect.objectContaining({ code: error }));
    else
      for (const order of [
        [left, right],
        [right, left, right, left],
      ])
        expect(merge(...order)).toEqual([...joined].sort());
  },
  decisions: async ({ consumer, supplier, answer, reason, lags = [] }) => {
    const reply = await requestChanges(createReplica([], supplier), consumer);
    expect([reply.type, reply.reason]).toEqual([TYPE[answer.replace(/^./, (first) => first.toLowerCase())], reason]);
    expect(reply.lags ?? []).toEqual(
      lags.map(({ server, seen, purged }) => [server.replaceAll("-", ""), seen, purged]),
    );
  },
  selections: ({ record, consumer, least }) => {
    const sent = createReplica([record]).unseen(0, parseRows(consumer)).map(encode);
    expect(merge(...sent, ...(least ? [least] : []))).toEqual(sent);
  },
  advances: async (vector) => {
    const replica = createReplica([], vector.consumer);
    await receiveStream(replica, vector);
    expect(replica.rows.delete(replica.server)).toBe(vector.emptyChange);
    expect(replica.rows).toEqual(parseRows(vector.rows));
  },
  purges: async (vector) => {
    const replica = createReplica([vector.record], vector.consumer);
    await receiveStream(replica, vector);
    expect(firstRecord(replica)).toBe(vector.remaining);
    expect(replica.rows).toEqual(parseRows(vector.rows));
  },
  writes: ({ record, clock, operation, ts, written }) => {
    const replica = Object.assign(createReplica([record]), { server: servers[0], clock: () => clock });
    replica.modify(decode(record).uuid, operation);
    expect(firstRecord(replica)).toBe(written);
    expect(replica.row(replica.server)).toMatchObject({ seen: ts, at: ts });
  },
  reads: ({ record, visible }) => expect(readAttributes(decode(record))).toEqual(visible),
};
