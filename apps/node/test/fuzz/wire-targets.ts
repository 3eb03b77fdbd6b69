import { readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { type ServerUuid, sameBytes } from "@concordat/crdt";
import {
  DEFAULT_LIMITS,
  type Direction,
  decodeEntry,
  decodeMessage,
  decodeValue,
  encodeEntry,
  encodeMessage,
  encodeValue,
  FrameReader,
  frameHeader,
  type Hello,
  joinedBytes,
  ProtocolError,
  readEntryUuid,
  validateEntry,
} from "@concordat/protocol";
import { damaged } from "./byte-damage.js";
import { type FuzzTarget, Violation } from "./fuzz-target.js";
import { MESSAGEPACK } from "./messagepack-tree.js";
import type { Random } from "./random.js";
import { mutatedTree, type Tree } from "./tree.js";

interface Vectors {
  readonly servers?: readonly ServerUuid[];
  readonly vectors: readonly { readonly hex?: string; readonly valid: boolean }[];
}

const readVectors = (file: string): Vectors =>
  JSON.parse(readFileSync(new URL(`../../../../packages/protocol/vectors/${file}.json`, import.meta.url), "utf8"));

/** Loads the protocol's test vectors as a corpus. Only valid vectors are parsed into trees. */
const corpusOf = (...files: string[]) => {
  const vectors = files.flatMap((file) => readVectors(file).vectors);
  const samples = vectors.flatMap(({ hex = "", valid }) =>
    hex === "" || hex.length > 8_192 ? [] : [{ bytes: new Uint8Array(Buffer.from(hex, "hex")), valid }],
  );
  const trees = samples.filter(({ valid }) => valid).map(({ bytes }) => MESSAGEPACK.parse(bytes));
  return { bytes: samples.map(({ bytes }) => bytes), trees };
};

const inputOf =
  ({ bytes, trees }: { readonly bytes: readonly Uint8Array[]; readonly trees: readonly Tree[] }) =>
  (random: Random): Uint8Array => {
    if (random.oneIn(20)) return random.bytes(1 + random.below(200));
    if (random.oneIn(3)) return damaged(random.pick(bytes), random, 4);
    let tree = random.pick(trees);
    for (let times = random.pick([1, 1, 1, 2, 3]); times > 0; times -= 1)
      tree = mutatedTree(tree, random, trees, MESSAGEPACK.hostile);
    return damaged(MESSAGEPACK.encode(tree), random, random.oneIn(4) ? 1 : 0);
  };

const isRefusal = (error: unknown): boolean =>
  error instanceof ProtocolError && error.blame === "peer" && error.code !== "peer_error";

const valueInput = inputOf(corpusOf("values"));
const entryInput = inputOf(corpusOf("entries", "compact-counters"));
const messageInput = inputOf(corpusOf("messages"));

const SERVERS = readVectors("entries").servers ?? [];
const LIMITS = { ...DEFAULT_LIMITS, changeMicrosMax: 2 ** 52, ownIndex: 1 };

const readValue = (input: Uint8Array): boolean => {
  const value = decodeValue(input);
  expectSame(encodeValue(value), input, "A value was accepted in a non-canonical encoding.");
  return true;
};

const readRecord = (input: Uint8Array): boolean => {
  const validated = outcomeOf(() => validateEntry(input, SERVERS, LIMITS).kind);
  const state = outcomeOf(() => decodeEntry(input, SERVERS, LIMITS));
  if (validated instanceof ProtocolError || state instanceof ProtocolError) {
    if (validated instanceof ProtocolError && state instanceof ProtocolError) throw state;
    throw new Violation("validateEntry and decodeEntry disagree on whether a record is valid.");
  }
  expectSame(
    encodeEntry(state, (server) => SERVERS.indexOf(server)),
    input,
    "A record was accepted in a non-canonical encoding.",
  );
  if (readEntryUuid(input) !== state.uuid)
    throw new Violation("readEntryUuid returned a different UUID than the decoded record has.");
  return true;
};

const outcomeOf = <T>(read: () => T): T | ProtocolError => {
  try {
    return read();
  } catch (error) {
    if (isRefusal(error)) return error as ProtocolError;
    throw error;
  }
};

const expectSame = (encoded: Uint8Array, input: Uint8Array, message: string): void => {
  if (!sameBytes(encoded, input)) throw new Violation(message);
};

/**
 * Checks that a message survives a round trip. The decoder ignores unknown trailing elements, so the bytes must be
 * identical only if the message has no such elements.
 */
const readMessage = (received: Uint8Array, direction: Direction): boolean => {
  const message = decodeMessage(received, direction, DEFAULT_LIMITS);
  const input = message.type === "hello" ? withIgnoredFieldsEmpty(received, message) : received;
  const encoded = joinedBytes(encodeMessage(message));
  if (encoded.length > input.length) throw new Violation("A message encodes to more bytes than its input had.");
  if (encoded.length === input.length) {
    expectSame(encoded, input, "A message was accepted in a non-canonical encoding.");
  } else if (!isDeepStrictEqual(decodeMessage(encoded, direction, DEFAULT_LIMITS), message)) {
    throw new Violation("A message changed in an encoding round trip.");
  }
  return true;
};

/** The positions in the array of a `Hello`, whose first element is the message type. */
const [RESERVED_AT, DOMAIN_RULES_AT] = [9, 10];

/** Replaces the fields of a `Hello` that count as empty: the reserved field, and domain rules in another format. */
const withIgnoredFieldsEmpty = (input: Uint8Array, { domainRules }: Hello): Uint8Array => {
  const tree = MESSAGEPACK.parse(input);
  if ("bytes" in tree) return input;
  const isIgnored = (at: number): boolean => at === RESERVED_AT || (at === DOMAIN_RULES_AT && !domainRules);
  const parts = tree.parts.map((part, at) => (isIgnored(at) ? { bytes: Uint8Array.of(0xc4, 0) } : part));
  // Encoding the tree shortens its array headers, which would hide that the decoder has accepted a longer header.
  return sameBytes(MESSAGEPACK.encode(tree), input) ? MESSAGEPACK.encode({ ...tree, parts }) : input;
};

/**
 * Feeds frames to the reader in randomly sized chunks. The reader must return the same frames or an error, and must
 * never buffer more bytes than it has received.
 */
const readFrames = (input: Uint8Array, random: Random): boolean => {
  const reader = new FrameReader({ frameBytesMax: 4_096 });
  let taken = 0;
  for (let at = 0; at < input.length;) {
    const piece = input.slice(at, at + 1 + random.below(64));
    reader.push(piece);
    at += piece.length;
    for (let payload = reader.next(); payload; payload = reader.next()) {
      const header = frameHeader(payload.length);
      expectSame(input.slice(taken, taken + 4), header, "A frame's length does not match its header.");
      expectSame(
        payload,
        input.slice(taken + 4, taken + 4 + payload.length),
        "A frame's payload differs from the received bytes.",
      );
      taken += 4 + payload.length;
    }
    if (reader.pendingBytes !== at - taken)
      throw new Violation(`The reader holds ${reader.pendingBytes} bytes, but ${at - taken} were expected.`);
  }
  return true;
};

const framesInput = (random: Random): Uint8Array => {
  const frames = Array.from({ length: 1 + random.below(4) }, () => {
    const payload = entryInput(random);
    return Buffer.concat([frameHeader(payload.length), payload]);
  });
  return damaged(Buffer.concat(frames), random, 2);
};

const bytesOf = (input: Uint8Array | string): Uint8Array => input as Uint8Array;

export const WIRE_TARGETS: readonly FuzzTarget[] = [
  { name: "values", share: 200, input: valueInput, read: (input) => readValue(bytesOf(input)), isRefusal },
  { name: "entry records", share: 350, input: entryInput, read: (input) => readRecord(bytesOf(input)), isRefusal },
  {
    name: "requests",
    share: 70,
    input: messageInput,
    read: (input) => readMessage(bytesOf(input), "request"),
    isRefusal,
  },
  {
    name: "replies",
    share: 130,
    input: messageInput,
    read: (input) => readMessage(bytesOf(input), "reply"),
    isRefusal,
  },
  {
    name: "frames",
    share: 50,
    input: framesInput,
    read: (input, random) => readFrames(bytesOf(input), random),
    isRefusal,
  },
];
