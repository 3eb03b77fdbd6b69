import { createHash } from "node:crypto";
import {
  emptyRuvOver,
  NO_LINEAGE,
  PartedRuv,
  type Ruv,
  type RuvRow,
  ServerTable,
  type ServerUuid,
} from "@concordat/crdt";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { openConversation } from "../channel/conversation.js";
import { channelPair } from "../channel/memory-channel.js";
import { DEFAULT_LIMITS, type ProtocolLimits } from "../limits.js";
import type { Reply, RowPage } from "../messages/message.js";
import { answerRanges, compareVectors, receiveVectorPages, sendVectorPages } from "./paged-exchange.js";
import { RememberedRuv } from "./remembered-ruv.js";
import { ReceivedServers } from "./stream-servers.js";

const sha256 = (bytes: Uint8Array): Uint8Array => createHash("sha256").update(bytes).digest();
const PEER = { features: ["vector-pages"], software: "another" };
const DAY_MICROS = 86_400_000_000;
const NOW_MICROS = 20_000 * DAY_MICROS;

const serverOf = (number: number): ServerUuid =>
  `00000000-0000-4000-8000-${number.toString(16).padStart(12, "0")}` as ServerUuid;
const rowAt = (seen: number, purged = 0): RuvRow => ({ seen, purged, lineage: NO_LINEAGE });

/** Opens both ends of a connection. The supplier uses `supplierRuv` to answer comparison requests. */
const connection = (limits: Partial<ProtocolLimits> = {}) => {
  const all = { ...DEFAULT_LIMITS, ...limits };
  const [near, far] = channelPair();
  const consumer = openConversation(near, { role: "consumer", limits: all });
  const supplier = openConversation(far, { role: "supplier", limits: all });
  const [asking, answering] = [new RememberedRuv(sha256, all, PEER), new RememberedRuv(sha256, all, PEER)];
  const compare = async (ours: PartedRuv, theirs: PartedRuv): Promise<PartedRuv> => {
    const answerAll = async (): Promise<void> => {
      for (
        let request = await supplier.receive();
        request?.type === "vector-ranges";
        request = await supplier.receive()
      )
        await answerRanges(supplier, answering, request, theirs);
    };
    const answered = answerAll();
    await compareVectors(consumer, asking, ours);
    await consumer.send({ type: "ping" });
    await answered;
    return asking.supplierRuv as PartedRuv;
  };
  const receive = async (ours: PartedRuv) =>
    receiveVectorPages(consumer, asking, (await consumer.receive()) as RowPage, ours);
  const send = async (ours: PartedRuv, theirs: PartedRuv) =>
    (await Promise.all([receive(ours), sendVectorPages(supplier, answering, theirs)]))[0];
  const bytes = (): number => near.traffic.bytesSent + near.traffic.bytesReceived;
  return { answering, asking, bytes, compare, consumer, receive, send, supplier };
};

const sortedRows = (ruv: Ruv): unknown =>
  [...ruv].filter(([, { seen }]) => seen > 0).sort(([one], [other]) => (one < other ? -1 : 1));

/** Builds a version vector in the form that a database stores, with its own server table. */
const storedRuv = (rows: readonly (readonly [ServerUuid, RuvRow])[]): PartedRuv =>
  emptyRuvOver(new ServerTable(rows.map(([server]) => server))).with(rows);

test("each side reconstructs the other's version vector, regardless of how the vectors change between requests", async () => {
  const seen = fc.oneof(
    fc.nat(3),
    fc.nat(40).map((days) => NOW_MICROS - days * DAY_MICROS),
    fc.nat(200).map((micros) => NOW_MICROS + micros),
  );
  const row = fc.tuple(seen, fc.nat(2)).map(([micros, purged]) => rowAt(micros, Math.min(micros, purged)));
  const rows = fc.array(fc.tuple(fc.nat(300).map(serverOf), row), { maxLength: 120, size: "max" });
  const steps = fc.array(fc.tuple(rows, rows, fc.boolean()), { maxLength: 2 });
  await fc.assert(
    fc.property(rows, rows, rows, steps, fc.boolean(), async (shared, ofConsumer, ofSupplier, moves, compares) => {
      let [ours, theirs] = [storedRuv([...shared, ...ofConsumer]), storedRuv([...ofSupplier, ...shared.slice(3)])];
      const { answering, asking, compare, send } = connection({ pageRowsMax: 7 });
      const first = compares ? await compare(ours, theirs) : (await send(ours, theirs)).ruv;
      expect(sortedRows(first)).toEqual(sortedRows(theirs));
      for (const [here, there, isReplaced] of moves) {
        [ours, theirs] = [ours.with(here), isReplaced ? storedRuv(there) : theirs.with(there)];
        expect(sortedRows(answering.ruvOf(asking.requestFor(ours), theirs))).toEqual(sortedRows(ours));
        expect(sortedRows((await send(ours, theirs)).ruv)).toEqual(sortedRows(theirs));
      }
    }),
  );
});

test("a comparison transfers little more than the changed rows, even if a changed row is years old", async () => {
  const count = 40_000;
  const rows = Array.from(
    { length: count },
    (_, at) => [serverOf(at), rowAt(NOW_MICROS - (count - at) * 2 ** 32)] as const,
  );
  const ours = storedRuv(rows);
  const booted = Array.from({ length: 100 }, (_, at) => [serverOf(count + at), rowAt(NOW_MICROS + at)] as const);
  const purged = [serverOf(5_000), { ...(ours.get(serverOf(5_000)) as RuvRow), purged: 1 }] as const;
  const theirs = storedRuv([...rows, ...booted, purged, [serverOf(9_000), rowAt(NOW_MICROS)]]);
  const { asking, bytes, compare } = connection();
  const learned = await compare(ours, theirs);
  expect([learned.size, learned.get(purged[0])]).toEqual([count + 100, purged[1]]);
  expect(bytes()).toBeLessThan(100 * 48 + 6_000);
  // The request stays small, because it does not have to list the supplier's new rows as missing.
  expect(asking.requestFor(ours).rows.length).toBeLessThan(20);
});

describe("a consumer that receives invalid data", () => {
  const theirs = storedRuv([1, 2, 3].map((number) => [serverOf(number), rowAt(number)]));

  /** Builds a valid page from `theirs`, sends it after applying `change`, and returns the consumer's error. */
  const errorAfter = async (change: (page: RowPage) => Reply, limits?: Partial<ProtocolLimits>): Promise<unknown> => {
    const honest = connection();
    await sendVectorPages(honest.supplier, honest.answering, theirs);
    const { receive, supplier } = connection(limits);
    await supplier.send(change((await honest.consumer.receive()) as RowPage));
    return receive(PartedRuv.EMPTY).catch((error: unknown) => error);
  };
  const withByte = (offset: number, byte: number) => (page: RowPage) => ({
    ...page,
    rows: page.rows.with(offset, byte),
  });

  test.each([
    ["a row that does not match the digest", withByte(23, 9), "shape"],
    ["a time beyond 2^53", withByte(16, 0xff), "shape"],
    ["a row that is purged beyond what it has seen", withByte(31, 9), "false_claim"],
    ["a second row for a server in a whole vector", withByte(15, 2), "shape"],
  ])("rejects %s", async (_, change, code) => {
    expect(await errorAfter(change)).toMatchObject({ code, blame: "peer" });
  });

  test("rejects a version vector that exceeds the row limit", async () => {
    const limits = { serversMax: 2, pagedServersMax: 2 };
    expect(await errorAfter((page) => page, limits)).toMatchObject({ message: expect.stringContaining("limit is 2") });
  });

  test("rejects a request to split a range that the consumer has already marked as final", async () => {
    const { asking, consumer, supplier } = connection();
    const compared = compareVectors(consumer, asking, theirs);
    const request = await supplier.receive();
    const verdicts = request?.type === "vector-ranges" ? request.ranges.map(() => "differs" as const) : [];
    await supplier.send({ type: "range-verdicts", verdicts });
    await expect(compared).rejects.toMatchObject({ code: "shape" });
  });

  test.each([
    ["an index that is named twice", { index: 4, server: serverOf(2) }],
    ["a server that is named twice", { index: 5, server: serverOf(1) }],
    ["an index beyond its limit", { index: 10, server: serverOf(2) }],
  ])("rejects %s", (_, name) => {
    const servers = new ReceivedServers(10);
    servers.add({ type: "server-names", names: [{ index: 4, server: serverOf(1) }] });
    expect(() => servers.add({ type: "server-names", names: [name] })).toThrow(
      expect.objectContaining({ code: "shape" }),
    );
  });
});
