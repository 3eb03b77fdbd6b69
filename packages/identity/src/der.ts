import { Buffer } from "node:buffer";

/** One DER element (X.690, sections 8 and 10). Its byte arrays are views of the input. */
export interface DerElement {
  readonly tag: number;
  readonly content: Uint8Array;
  /** The whole element, including its tag and length. */
  readonly bytes: Uint8Array;
}

/** The DER tags. The tags of constructed types include the constructed bit. */
export const TAG = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  objectIdentifier: 0x06,
  sequence: 0x30,
  set: 0x31,
} as const;

/** Returns the constructed, context-specific tag `[number]`. */
export const contextTag = (number: number): number => 0xa0 | number;

/** Reads the first DER element and ignores any bytes after it. Throws if the encoding is not canonical. */
export const readElement = (bytes: Uint8Array): DerElement => {
  const [tag, first] = bytes;
  if (tag === undefined || first === undefined) throw new Error("A DER element is truncated.");
  if ((tag & 0x1f) === 0x1f) throw new Error("Multi-byte DER tags are not supported.");
  const lengthBytes = first < 0x80 ? 0 : first & 0x7f;
  const start = 2 + lengthBytes;
  const length = first < 0x80 ? first : longLength(bytes.subarray(2, start), lengthBytes);
  if (length > bytes.length - start) throw new Error("A DER element is truncated.");
  return { tag, content: bytes.subarray(start, start + length), bytes: bytes.subarray(0, start + length) };
};

/** Reads a length of 128 or more, which must be encoded in as few bytes as possible. */
const longLength = (digits: Uint8Array, count: number): number => {
  if (count === 0 || count > 4 || digits.length < count)
    throw new Error("A DER length is indefinite, truncated or too large.");
  const length = digits.reduce((sum, digit) => sum * 256 + digit, 0);
  if (length < 0x80 || digits[0] === 0) throw new Error("A DER length is not in its shortest form.");
  return length;
};

/** Returns the child elements of `parent`. Throws unless `parent` has the tag `tag`. */
export const elementsOf = (parent: DerElement | undefined, tag: number): readonly DerElement[] => {
  const elements: DerElement[] = [];
  for (let rest = contentOf(parent, tag); rest.length > 0;) {
    const element = readElement(rest);
    elements.push(element);
    rest = rest.subarray(element.bytes.length);
  }
  return elements;
};

export const contentOf = (element: DerElement | undefined, tag: number): Uint8Array => {
  if (element?.tag !== tag) throw new Error(`Expected a DER element with tag ${tag}, but got ${element?.tag}.`);
  return element.content;
};

/** Reads a BIT STRING, and returns its bytes and the number of unused bits in the last byte. */
export const bitsOf = (element: DerElement | undefined): { readonly bits: Uint8Array; readonly unused: number } => {
  const [unused, ...bits] = contentOf(element, TAG.bitString);
  if (unused === undefined || unused > 7) throw new Error("A DER bit string has an invalid count of unused bits.");
  return { bits: Uint8Array.from(bits), unused };
};

/** Reads an OBJECT IDENTIFIER and returns it in dotted notation (X.690, section 8.19). */
export const objectIdentifierOf = (element: DerElement | undefined): string => {
  const content = contentOf(element, TAG.objectIdentifier);
  if (content.length === 0 || (content.at(-1) ?? 0) >= 0x80) throw new Error("An object identifier is truncated.");
  const numbers: bigint[] = [];
  let number = 0n;
  for (const byte of content) {
    if (number === 0n && byte === 0x80) throw new Error("An object identifier is not in its shortest form.");
    number = (number << 7n) | BigInt(byte & 0x7f);
    if (byte >= 0x80) continue;
    numbers.push(number);
    number = 0n;
  }
  // The first encoded number combines the first two components of the identifier.
  const [both = 0n, ...others] = numbers;
  const first = both < 80n ? both / 40n : 2n;
  return [first, both - 40n * first, ...others].join(".");
};

export const hex = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("hex");
