import { KIND_NAME_BYTES_MAX, type ServerUuid } from "@concordat/crdt";
import { describe, expect, test } from "vitest";
import { FrameReader } from "./channel/frame.js";
import { type Direction, decodeMessage, decodeValue, encodeEntry, encodeMessage, encodeValue } from "./index.js";
import { DEFAULT_LIMITS, recordsBytesMax } from "./limits.js";
import { VALUE_CONTAINERS_MAX } from "./messagepack/scan-value.js";
import * as messageBounds from "./messages/message-bounds.js";
import { decodeEntry } from "./record/decode-entry.js";
import { RECORD_BYTES_MIN } from "./record/entry-record.js";
import { bytesOfPieces, codeOf, hexOf, type Piece, vectorFile } from "./testing/vector-file.js";

interface LimitVector {
  readonly name: string;
  readonly limit: string;
  readonly meaning: string;
  readonly reads: "value" | "entry" | "message" | "frame";
  readonly direction?: Direction;
  readonly frameBytesMax?: number;
  /** The features that the receiver has announced. */
  readonly features?: readonly string[];
  readonly decodeOnly?: true;
  readonly error?: string;
  readonly pieces: readonly Piece[];
}

const { vectors } = vectorFile<{ vectors: LimitVector[] }>("limits");
const { servers, changeMicrosMax } = vectorFile<{ servers: ServerUuid[]; changeMicrosMax: number }>("entries");

const readAndWritten = (vector: LimitVector): Uint8Array => {
  const { reads, direction = "request", frameBytesMax = 0, features = [] } = vector;
  const bytes = bytesOfPieces(vector.pieces);
  const entryBytesMax = features.includes("parts") ? recordsBytesMax(DEFAULT_LIMITS) : DEFAULT_LIMITS.entryBytesMax;
  switch (reads) {
    case "value":
      return encodeValue(decodeValue(bytes));
    case "entry":
      return encodeEntry(decodeEntry(bytes, servers, { ...DEFAULT_LIMITS, entryBytesMax, changeMicrosMax }), (server) =>
        servers.indexOf(server),
      );
    case "message":
      return Buffer.concat(encodeMessage(decodeMessage(bytes, direction, DEFAULT_LIMITS)));
    case "frame": {
      const reader = new FrameReader({ frameBytesMax });
      reader.push(bytes);
      return Buffer.concat([bytes.subarray(0, 4), reader.next() ?? new Uint8Array()]);
    }
  }
};

describe("limits", () => {
  test.each(vectors.filter(({ error }) => error === undefined))(
    "accepts the limit vector $name: $meaning",
    (vector) => {
      const written = readAndWritten(vector);
      if (!vector.decodeOnly) expect(Buffer.compare(written, bytesOfPieces(vector.pieces))).toBe(0);
    },
  );
  test.each(vectors.filter(({ error }) => error !== undefined))(
    "rejects the limit vector $name: $meaning",
    (vector) => {
      expect(codeOf(() => readAndWritten(vector))).toBe(vector.error);
    },
  );

  test("every limit has one test vector that reaches it and one that exceeds it", () => {
    const onTheWire = Object.keys(DEFAULT_LIMITS).filter((name) => !/Timeout|connections/.test(name));
    const limits = new Set([
      ...onTheWire,
      ...Object.keys(messageBounds),
      ...Object.keys({ KIND_NAME_BYTES_MAX, VALUE_CONTAINERS_MAX, RECORD_BYTES_MIN }),
    ]);
    const limitsOf = (some: readonly LimitVector[]) => new Set(some.map(({ limit }) => limit));
    expect(limitsOf(vectors.filter(({ error }) => error === undefined))).toEqual(limits);
    expect(limitsOf(vectors.filter(({ error }) => error !== undefined))).toEqual(limits);
  });
});

test("substitutes the repetition index into each repeated segment of a test vector", () => {
  expect(hexOf(bytesOfPieces(["00", { repeat: 2, of: "ff########" }]))).toBe("00ff00000000ff00000001");
});
