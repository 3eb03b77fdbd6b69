import messages from "@concordat/protocol/vectors/messages.json" with { type: "json" };
import values from "@concordat/protocol/vectors/values.json" with { type: "json" };
import { hexToBytes } from "@noble/hashes/utils.js";
import { describe, expect, test } from "vitest";
import { describeRecord } from "./described-record.js";
import { decoded } from "./message-pack.js";
import { Violation } from "./violation.js";

/* This package's decoder must accept every valid test vector and reject every invalid one. */

test.each(values.vectors.filter(({ error }) => error === undefined))(
  "decodes the value vector $name: $meaning",
  ({ hex }) => {
    expect(decoded(hexToBytes(hex))).toBeDefined();
  },
);

test.each(messages.vectors.filter(({ error, decodeOnly }) => error === undefined && !decodeOnly))(
  "decodes the message vector $name: $meaning",
  ({ hex }) => {
    expect(decoded(hexToBytes(hex))).toBeInstanceOf(Array);
  },
);

/** Wraps a value in a record, because some errors are only detected when a record is parsed. */
const inRecord = (hex: string): Uint8Array =>
  hexToBytes(`94c41011111111111111111111111111111111920001c081a16181a87265676973746572${"92920001"}${hex}`);

describe("invalid values in a record", () => {
  const wrong = values.vectors.filter(
    ({ error, name }) => error !== undefined && !["empty", "left-over"].includes(name),
  );
  test.each(wrong)("rejects the value vector $name: $meaning", ({ hex }) => {
    expect(() => describeRecord(decoded(inRecord(hex)), ["00"])).toThrow(Violation);
  });
});
