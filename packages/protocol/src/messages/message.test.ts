import { type DomainUuid, type ServerUuid, uuidFromBytes } from "@concordat/crdt";
import { describe, expect, test } from "vitest";
import { DEFAULT_LIMITS } from "../limits.js";
import { ProtocolError } from "../protocol-error.js";
import { PackedRecords } from "../record/packed-records.js";
import { decodeMessage } from "./decode-message.js";
import { encodeMessage } from "./encode-message.js";
import type { Begin, ErrorMessage, Hello, Message } from "./message.js";

const uuid = (byte: number) => uuidFromBytes<ServerUuid>(new Uint8Array(16).fill(byte));
const domainUuid = uuidFromBytes<DomainUuid>(new Uint8Array(16).fill(9));
const cursor = { server: uuid(1), sequence: 7, commit: new Uint8Array(8).fill(3) };

const hello: Hello = {
  type: "hello",
  minor: 0,
  software: "test",
  domainUuid,
  serverUuid: uuid(1),
  clockMicros: 5,
  features: [],
  limits: DEFAULT_LIMITS,
};
const begin: Begin = {
  type: "begin",
  kind: "refresh",
  domainUuid,
  servers: [],
  rows: [],
  head: 1,
  estimate: { entries: 1, bytes: 1 },
};

const payloadOf = (message: Message): Uint8Array => new Uint8Array(Buffer.concat(encodeMessage(message)));

const errorOf = (run: () => unknown): ProtocolError => {
  try {
    run();
  } catch (error) {
    if (error instanceof ProtocolError) return error;
    throw error;
  }
  throw new Error("nothing was thrown");
};

describe("decodeMessage limits", () => {
  test("limits the number of servers in a message", () => {
    const limits = { ...DEFAULT_LIMITS, serversMax: 2 };
    const servers = (count: number) =>
      payloadOf({ ...begin, servers: Array.from({ length: count }, (_, at) => uuid(at)) });
    expect(decodeMessage(servers(2), "reply", limits).type).toBe("begin");
    expect(errorOf(() => decodeMessage(servers(3), "reply", limits)).message).toBe(
      "begin: got 3 servers, but the limit is 2 (at byte 28)",
    );
  });

  test("limits the number of version vector rows, and rejects a duplicate server", () => {
    const row = (server: ServerUuid) => ({ server, seen: 1, purged: 0, lineage: { at: 1, hash: 1n } });
    const limits = { ...DEFAULT_LIMITS, serversMax: 1 };
    const incremental = { type: "incremental" as const, domainUuid, frozenDigest: undefined, cursor };
    const rows = [row(uuid(1)), row(uuid(1))];
    expect(errorOf(() => decodeMessage(payloadOf({ ...incremental, rows }), "request", limits)).message).toContain(
      "2 rows",
    );
    expect(
      errorOf(() => decodeMessage(payloadOf({ ...incremental, rows }), "request", DEFAULT_LIMITS)).message,
    ).toContain("twice");
  });

  test("limits the size of each entry in a chunk", () => {
    const record = Uint8Array.from([0x94, 0xc4, 16, ...new Uint8Array(16), 0x92, 0, 1, 0xc0, 0x80]);
    const payload = payloadOf({ type: "chunk", cursor, records: PackedRecords.of([record]) });
    const limits = { ...DEFAULT_LIMITS, entryBytesMax: record.length };
    expect(decodeMessage(payload, "reply", limits)).toEqual({
      type: "chunk",
      cursor,
      records: PackedRecords.of([record]),
    });
    const error = errorOf(() => decodeMessage(payload, "reply", { ...limits, entryBytesMax: record.length - 1 }));
    expect(error.message).toContain("has 24 bytes, but the limit is 23");
  });

  test("rejects a chunk of a million tiny records without allocating a view per record", () => {
    const opening = payloadOf({ type: "chunk", cursor, records: PackedRecords.of([]) }).subarray(0, -1);
    const bomb = Uint8Array.from([...opening, 0xdd, 0x00, 0x0f, 0x42, 0x40, ...new Uint8Array(1_000_000).fill(0x94)]);
    const before = process.memoryUsage().heapUsed;
    expect(errorOf(() => decodeMessage(bomb, "reply", DEFAULT_LIMITS)).code).toBe("shape");
    expect(process.memoryUsage().heapUsed - before).toBeLessThan(20_000_000);
  });

  test("skips fields from later versions without allocating memory for them", () => {
    const refresh = payloadOf({ type: "refresh", cursor: { ...cursor, scan: undefined } });
    const withoutCursor = refresh.subarray(0, 2);
    const fields = refresh.subarray(3);
    // The payload is a cursor without its two optional fields, followed by a million empty maps.
    const maps = [0xdd, 0x00, 0x0f, 0x42, 0x40, ...new Uint8Array(1_000_000).fill(0x80)];
    const payload = Uint8Array.from([...withoutCursor, 0x96, ...fields, 0xc0, 0xc0, ...maps]);
    const before = process.memoryUsage().heapUsed;
    expect(decodeMessage(payload, "request", DEFAULT_LIMITS)).toEqual({ type: "refresh", cursor });
    expect(process.memoryUsage().heapUsed - before).toBeLessThan(20_000_000);
  });
});

test("identifies the invalid field in a decoding error", () => {
  const payload = payloadOf({ type: "end", cursor, count: 1, digest: new Uint8Array(32) });
  const shorter = Uint8Array.from([...payload.subarray(0, -34), 0xc4, 31, ...new Uint8Array(31)]);
  expect(errorOf(() => decodeMessage(shorter, "reply", DEFAULT_LIMITS)).message).toBe(
    "end: digest: expected 32 or 4 bytes of binary data, but got 31",
  );
});

describe.each([
  ["", async () => undefined],
  [" in an application that has loaded msgpackr's native decoder", () => import("msgpackr")],
])("leading characters of strings%s", (_, load) => {
  test.each(["\uFEFF", "\uFEFF\uFEFF", "\0", "\0\uFEFF", "\0\0"])(
    "preserves %j at the start of a string",
    async (start) => {
      await load();
      for (const length of [0, 1, 15, 60, 62, 64, 65, 200]) {
        const error: ErrorMessage = {
          type: "error",
          code: "shape",
          message: start + "x".repeat(length),
          retryable: false,
        };
        expect(decodeMessage(payloadOf(error), "reply", DEFAULT_LIMITS)).toEqual(error);
      }
    },
  );
});

describe("encodeMessage with invalid input", () => {
  test.each<[string, Message]>([
    ["a negative clock", { ...hello, clockMicros: -1 }],
    ["a fraction of a microsecond", { ...hello, clockMicros: 1.5 }],
    ["a software name of 256 bytes", { ...hello, software: "é".repeat(128) }],
    ["65 features", { ...hello, features: new Array<string>(65).fill("f") }],
    ["a commit of 7 bytes", { type: "refresh", cursor: { ...cursor, commit: new Uint8Array(7) } }],
    ["a digest of 31 bytes", { type: "end", cursor, count: 0, digest: new Uint8Array(31) }],
    ["a string without UTF-8", { ...hello, features: ["\uD800"] }],
  ])("fails to encode a message with %s", (_, message) => {
    expect(errorOf(() => encodeMessage(message))).toMatchObject({ code: "shape", blame: "caller" });
  });

  test("truncates an error message to its limit at a character boundary", () => {
    const error: ErrorMessage = {
      type: "error",
      code: "shape",
      message: `${"x".repeat(999)}é\uD800`,
      retryable: false,
    };
    expect(decodeMessage(payloadOf(error), "reply", DEFAULT_LIMITS)).toEqual({ ...error, message: "x".repeat(999) });
  });
});

test("a decoded message does not keep its frame in memory", () => {
  const payload = payloadOf({ type: "end", cursor, count: 1, digest: new Uint8Array(32) });
  const end = decodeMessage(payload, "reply", DEFAULT_LIMITS);
  if (end.type !== "end") throw new Error("not an end");
  expect(end.digest.buffer.byteLength).toBe(32);
  expect(end.cursor.commit.buffer.byteLength).toBe(8);
});
