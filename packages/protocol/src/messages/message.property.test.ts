import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { DEFAULT_LIMITS } from "../limits.js";
import { ProtocolError } from "../protocol-error.js";
import { decodeEntry } from "../record/decode-entry.js";
import { PackedRecords } from "../record/packed-records.js";
import { SERVERS } from "../testing/arbitrary-entry.js";
import { arbitraryEitherWay, arbitraryReply, arbitraryRequest } from "../testing/arbitrary-message.js";
import { mutated, seededRandom } from "../testing/mutate.js";
import { decodeMessage } from "./decode-message.js";
import { encodeMessage } from "./encode-message.js";
import type { Message } from "./message.js";
import type { Direction } from "./message-type.js";

const payloadOf = (message: Message): Uint8Array => new Uint8Array(Buffer.concat(encodeMessage(message)));

const arbitraryMessage: fc.Arbitrary<{ message: Message; direction: Direction }> = fc.oneof(
  arbitraryRequest.map((message) => ({ message, direction: "request" as const })),
  arbitraryReply.map((message) => ({ message, direction: "reply" as const })),
  fc.record({ message: arbitraryEitherWay, direction: fc.constantFrom("request" as const, "reply" as const) }),
);

describe("a message", () => {
  test("round-trips any message through encodeMessage and decodeMessage", async () => {
    await fc.assert(
      fc.property(arbitraryMessage, ({ message, direction }) => {
        const back = decodeMessage(payloadOf(message), direction, DEFAULT_LIMITS);
        return isDeepStrictEqual(unwrapped(back), unwrapped(message));
      }),
    );
  });

  test("rejects a request where a reply is expected, and vice versa", async () => {
    const either = fc.oneof(
      arbitraryRequest.map((message) => ({ message, direction: "reply" as const })),
      arbitraryReply.map((message) => ({ message, direction: "request" as const })),
    );
    await fc.assert(
      fc.property(either, ({ message, direction }) => {
        expect(() => decodeMessage(payloadOf(message), direction, DEFAULT_LIMITS)).toThrow(
          expect.objectContaining({ code: "unexpected_message" }),
        );
      }),
    );
  });

  test("either decodes a corrupted message and its entries or throws a ProtocolError", async () => {
    let accepted = 0;
    await fc.assert(
      fc.property(arbitraryMessage, fc.integer(), ({ message, direction }, seed) => {
        const random = seededRandom(seed);
        const payload = payloadOf(message);
        for (let round = 0; round < 200; round += 1) accepted += receive(mutated(payload, random), direction);
      }),
    );
    expect(accepted).toBeGreaterThan(300);
  });

  test("either decodes random bytes as a message or throws a ProtocolError", async () => {
    const bytes = fc.uint8Array({ minLength: 1, maxLength: 40 });
    const opened = fc
      .tuple(fc.nat(31), bytes)
      .map(([type, rest]) => Uint8Array.of(0x90 | (rest.length % 9), type, ...rest));
    await fc.assert(
      fc.property(
        fc.oneof(bytes, opened),
        fc.constantFrom("request" as const, "reply" as const),
        (payload, direction) => {
          receive(payload, direction);
        },
      ),
    );
  });
});

/** Decodes a corrupted payload, and checks that an accepted message round-trips. Returns 1 if it was accepted. */
const receive = (payload: Uint8Array, direction: Direction): number => {
  const message = peerErrorOr(() => decodeMessage(payload, direction, DEFAULT_LIMITS));
  if (message instanceof ProtocolError) return 0;
  if (message.type === "chunk") {
    for (const record of message.records) peerErrorOr(() => decodeEntry(record, SERVERS, DEFAULT_LIMITS));
    return 1;
  }
  const again = decodeMessage(payloadOf(message), direction, DEFAULT_LIMITS);
  if (!isDeepStrictEqual(again, message)) throw new Error("says something else when it is said again");
  return 1;
};

const peerErrorOr = <T>(run: () => T): T | ProtocolError => {
  try {
    return run();
  } catch (error) {
    if (error instanceof ProtocolError && error.blame === "peer") return error;
    throw error;
  }
};

/** Deep-copies a message for comparison, giving each record a buffer of its own. */
const unwrapped = (message: Message): unknown =>
  structuredClone(
    message.type === "chunk"
      ? { ...message, records: Array.from(message.records, (record) => record.slice()) }
      : message,
  );

test("encodes a chunk without copying its records", () => {
  const records = PackedRecords.of([new Uint8Array(30), new Uint8Array(100_000)]);
  const cursor = { server: SERVERS[0] as (typeof SERVERS)[number], sequence: 1, commit: new Uint8Array(8) };
  const [, ...parts] = encodeMessage({ type: "chunk", cursor, records });
  expect(parts).toHaveLength(1);
  expect(parts[0]).toBe(records.bytes);
});
