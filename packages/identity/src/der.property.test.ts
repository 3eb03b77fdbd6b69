import { fromBER, ObjectIdentifier, OctetString, Sequence } from "asn1js";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { elementsOf, objectIdentifierOf, readElement, TAG } from "./der.js";

const bytesOf = (block: { toBER(): ArrayBuffer }): Uint8Array => new Uint8Array(block.toBER());

/** Generates lengths around the boundaries at which the DER length encoding grows by a byte. */
const anyLength = fc.oneof(fc.nat(3), fc.integer({ min: 126, max: 130 }), fc.integer({ min: 254, max: 258 }));

test("reads DER elements of any length produced by an independent encoder", async () => {
  await fc.assert(
    fc.property(fc.array(anyLength, { maxLength: 5 }), (lengths) => {
      const value = lengths.map((length) => new OctetString({ valueHex: new Uint8Array(length).fill(length) }));
      const sequence = readElement(Uint8Array.of(...bytesOf(new Sequence({ value })), 7));
      const read = elementsOf(sequence, TAG.sequence);
      expect(read.map(({ bytes }) => Uint8Array.from(bytes))).toEqual(value.map(bytesOf));
      expect(read.map(({ content }) => content.length)).toEqual(lengths);
    }),
  );
});

test("reads object identifiers produced by an independent encoder", async () => {
  const any = fc.tuple(fc.nat(2), fc.nat(39), fc.array(fc.nat(2 ** 31 - 1), { maxLength: 6 }));
  await fc.assert(
    fc.property(any, ([first, second, others]) => {
      const value = [first, second, ...others].join(".");
      expect(objectIdentifierOf(readElement(bytesOf(new ObjectIdentifier({ value }))))).toBe(value);
    }),
  );
  // Identifiers under 2.25 contain a UUID, which is too large for a JavaScript number.
  const uuid = "2.25.329800735698586629295641978511506172918";
  expect(objectIdentifierOf(readElement(bytesOf(new ObjectIdentifier({ value: uuid }))))).toBe(uuid);
});

test("accepts only the canonical DER encoding of an element", async () => {
  const any = fc.tuple(
    fc.constantFrom(0x04, 0x30),
    fc.constantFrom(0, 1, 0x7f, 0x80, 0x81, 0x82, 0x84),
    fc.uint8Array(),
  );
  let accepted = 0;
  await fc.assert(
    fc.property(any, ([tag, length, rest]) => {
      const bytes = Uint8Array.of(tag, length, ...rest, ...new Uint8Array(130));
      let read: Uint8Array;
      try {
        read = Uint8Array.from(readElement(bytes).bytes);
      } catch {
        return;
      }
      accepted++;
      if (tag === 0x04) expect(bytesOf(fromBER(read).result)).toEqual(read);
      else expect(read[1]).not.toBe(0x80);
    }),
  );
  expect(accepted).toBeGreaterThan(0);
});
