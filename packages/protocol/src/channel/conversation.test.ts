import { createHash } from "node:crypto";
import { type DomainUuid, type ServerUuid, uuidFromBytes } from "@concordat/crdt";
import { describe, expect, test } from "vitest";
import { DEFAULT_LIMITS } from "../limits.js";
import { decodeMessage } from "../messages/decode-message.js";
import { encodeMessage } from "../messages/encode-message.js";
import type { End, Hello } from "../messages/message.js";
import { ProtocolError } from "../protocol-error.js";
import { readStream } from "../stream/read-stream.js";
import type { Channel } from "./channel.js";
import { openConversation } from "./conversation.js";
import { exchangeHello } from "./exchange-hello.js";
import { channelPair } from "./memory-channel.js";

const limits = DEFAULT_LIMITS;
const code = (expected: string) => expect.objectContaining({ code: expected });

const helloOf = (byte: number): Hello => ({
  type: "hello",
  minor: 0,
  software: `test ${byte}`,
  domainUuid: uuidFromBytes<DomainUuid>(new Uint8Array(16).fill(byte)),
  serverUuid: uuidFromBytes<ServerUuid>(new Uint8Array(16).fill(byte)),
  clockMicros: byte,
  features: [],
  limits: { requestFrameBytesMax: 1, replyFrameBytesMax: 2, entryBytesMax: 3 },
});

const conversations = (queueFramesMax = 4) => {
  const [near, far] = channelPair({ partners: ["repl://far", "repl://near"], queueFramesMax });
  return {
    consumer: openConversation(near, { role: "consumer", limits }),
    supplier: openConversation(far, { role: "supplier", limits }),
    near,
    far,
  };
};

const messageOn = async (channel: Channel) => decodeMessage((await channel.receive()) as Uint8Array, "request", limits);

describe("exchangeHello", () => {
  test.each([1, 4])(
    "exchanges Hello messages without deadlock when the queue capacity is %i",
    async (queueFramesMax) => {
      const { consumer, supplier } = conversations(queueFramesMax);
      const [theirs, ours] = await Promise.all([
        exchangeHello(consumer, helloOf(1)),
        exchangeHello(supplier, helloOf(2)),
      ]);
      expect(theirs).toEqual(helloOf(2));
      expect(ours).toEqual(helloOf(1));
    },
  );

  test("reports a refused certificate if the partner closes the connection before its first message", async () => {
    const { consumer, far } = conversations();
    const exchange = exchangeHello(consumer, helloOf(1));
    await far.close();
    await expect(exchange).rejects.toThrow(code("certificate_refused"));
    await expect(exchange).rejects.toThrow(/repl:\/\/far .*show-replication-certificate.*partner_cert/);
  });

  test("reports a lost connection if the connection fails before the partner's first message", async () => {
    const { consumer, far } = conversations();
    const exchange = exchangeHello(consumer, helloOf(1));
    await far.close(new Error("reset"));
    await expect(exchange).rejects.toThrow(code("connection_lost"));
  });

  test("sends an error and closes the conversation if the first message is not Hello", async () => {
    const { consumer, supplier, far } = conversations();
    const exchange = expect(exchangeHello(consumer, helloOf(1))).rejects.toThrow(code("unexpected_message"));
    await supplier.send({ type: "pong" });
    await exchange;
    expect(await messageOn(far)).toEqual(helloOf(1));
    expect(await messageOn(far)).toMatchObject({ type: "error", code: "unexpected_message" });
    await expect(far.receive()).rejects.toThrow(code("connection_lost"));
  });
});

describe("a conversation", () => {
  test("exchanges requests and replies", async () => {
    const { consumer, supplier } = conversations();
    await consumer.send({ type: "ping" });
    expect(await supplier.receive({ idle: true })).toEqual({ type: "ping" });
    await supplier.send({ type: "pong" });
    expect(await consumer.receive()).toEqual({ type: "pong" });
    await consumer.close();
    expect(await supplier.receive()).toBeUndefined();
  });

  test("rethrows a partner's error with its code and message, and replaces control characters", async () => {
    const { consumer, supplier } = conversations();
    await supplier.send({ type: "error", code: "shape", message: "bad\u001b[2J\nrow", retryable: true });
    const received = consumer.receive();
    await expect(received).rejects.toThrow(code("peer_error"));
    await expect(received).rejects.toThrow("The partner reported shape: bad\uFFFD[2J\uFFFDrow");
    await expect(received).rejects.toMatchObject({ retryable: true, cause: { type: "error", code: "shape" } });
    await expect(consumer.receive()).rejects.toThrow(code("peer_error"));
  });

  test("send throws the partner's last error if the partner has already closed the connection", async () => {
    const { consumer, supplier } = conversations();
    await supplier.close(new ProtocolError("paused", "not now", { blame: "us" }));
    await expect(consumer.send({ type: "ping" })).rejects.toThrow("The partner reported paused: not now");
  });

  test("rejects an unexpected message, reports it to the partner and closes the conversation", async () => {
    const { supplier, near } = conversations();
    await near.send([Uint8Array.of(0x91, 0x10)]);
    await expect(supplier.receive()).rejects.toThrow(code("unexpected_message"));
    const answer = decodeMessage((await near.receive()) as Uint8Array, "reply", limits);
    expect(answer).toMatchObject({ type: "error", code: "unexpected_message", retryable: false });
    await expect(near.receive()).rejects.toThrow(code("connection_lost"));
  });

  test("rejects a second Hello message", async () => {
    const { supplier, near } = conversations();
    await near.send(encodeMessage(helloOf(1)));
    await expect(supplier.receive()).rejects.toThrow(code("unexpected_message"));
  });

  test("sends only the code of an internal error to the partner, not its message", async () => {
    const { supplier, near } = conversations();
    await supplier.close(Object.assign(new Error("/var/secret"), { code: "database_corrupt" }));
    const answer = decodeMessage((await near.receive()) as Uint8Array, "reply", limits);
    expect(answer).toEqual({
      type: "error",
      code: "database_corrupt",
      message: "An internal error occurred. See that node's log for details.",
      retryable: true,
    });
  });

  test("does not send an error message when the connection has timed out", async () => {
    const { consumer, far } = conversations();
    await consumer.close(new ProtocolError("timeout", "silent", { blame: "peer" }));
    await expect(far.receive()).rejects.toThrow(code("connection_lost"));
  });

  test("closes the conversation without waiting for a partner that has stopped reading", async () => {
    const { consumer } = conversations(1);
    const waiting = expect(consumer.send({ type: "ping" })).rejects.toThrow(code("shape"));
    await consumer.close(new ProtocolError("shape", "broken", { blame: "peer" }));
    await waiting;
  });
});

describe("features", () => {
  const meet = async (own: string[], partner: string[]) => {
    const { consumer, supplier } = conversations();
    const [hello] = await Promise.all([
      exchangeHello(consumer, { ...helloOf(1), features: own }),
      exchangeHello(supplier, { ...helloOf(2), features: partner }),
    ]);
    return { consumer, supplier, hello };
  };
  const cursor = { server: helloOf(2).serverUuid, sequence: 1, commit: new Uint8Array(8) };
  const [sha256, crc32] = [createHash("sha256").digest(), new Uint8Array(4)];

  const readEmptyStream = async (own: string[], partner: string[], end: Partial<End>) => {
    const { consumer, supplier, hello } = await meet(own, partner);
    await supplier.send({ type: "end", cursor, count: 0, digest: sha256, ...end });
    const hashes = { createHash: () => createHash("sha256"), crc32: () => 0 };
    return readStream({ conversation: consumer, supplier: hello, begin: { head: 1 }, hashes }).next();
  };

  test("drops a feature that needs both sides unless this side has announced it", async () => {
    const { consumer, hello } = await meet(["crc32"], ["vector-pages", "follow", "crc32", "digest"]);
    expect(consumer.negotiate(hello).features).toEqual(["follow", "crc32"]);
  });

  test.each([
    [[], [], sha256],
    [[], ["crc32"], sha256],
    [["crc32"], [], sha256],
    [["crc32"], ["crc32"], crc32],
  ])("reads a stream if the consumer announces %j and the supplier %j", async (own, partner, digest) => {
    expect((await readEmptyStream(own, partner, { digest })).value.end).toBeDefined();
  });

  test.each([
    ["2 records", { count: 2 }],
    ["a digest", { digest: crc32 }],
    ["a cursor", { cursor: { ...cursor, sequence: 2 } }],
  ])("names the mismatch in an End with %s", async (words, end) => {
    await expect(readEmptyStream([], [], end)).rejects.toMatchObject({
      code: "stream_digest",
      message: expect.stringContaining(words),
    });
  });

  test("accepts a large vector even if the partner's Hello arrived before this side sent its own", async () => {
    const [near, far] = channelPair();
    const consumer = openConversation(near, { role: "consumer", limits });
    const supplier = openConversation(far, { role: "supplier", limits: { ...limits, serversMax: 1 } });
    await consumer.send({ ...helloOf(1), features: ["vector-pages"] });
    await supplier.receiveHello();
    await supplier.send({ ...helloOf(2), features: ["vector-pages"] });
    const rows = [1, 2].map((byte) => ({
      server: helloOf(byte).serverUuid,
      seen: 1,
      purged: 0,
      lineage: { at: 1, hash: 1n },
    }));
    await consumer.send({ type: "moved-rows", rows });
    expect(await supplier.receive()).toMatchObject({ rows });
  });
});
