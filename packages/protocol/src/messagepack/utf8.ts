/**
 * Compares by UTF-8 bytes. The operator `<` compares UTF-16 code units, which differs for surrogates and characters
 * from U+E000 on.
 */
export const compareUtf8 = (left: string, right: string): number => {
  const length = Math.min(left.length, right.length);
  for (let index = 0; index < length; index += 1) {
    const difference = rankOfUnit(left.charCodeAt(index)) - rankOfUnit(right.charCodeAt(index));
    if (difference !== 0) return difference;
  }
  return left.length - right.length;
};

/** Moves surrogates, which encode U+10000 and beyond, behind U+FFFF. */
const rankOfUnit = (unit: number): number => {
  if (unit < 0xd800) return unit;
  return unit < 0xe000 ? unit + 0x2000 : unit - 0x800;
};

/**
 * Compares the bytes from `left` to `leftEnd` with those from `right` to `rightEnd`, which lie in `others` if given.
 */
export const compareSpans = (
  bytes: Uint8Array,
  left: number,
  leftEnd: number,
  right: number,
  rightEnd: number,
  others: Uint8Array = bytes,
): number => {
  const length = Math.min(leftEnd - left, rightEnd - right);
  for (let index = 0; index < length; index += 1) {
    const difference = (bytes[left + index] as number) - (others[right + index] as number);
    if (difference !== 0) return difference;
  }
  return leftEnd - left - (rightEnd - right);
};

/** RFC 3629: no surrogates, no overlong forms. */
export const isWellFormedUtf8 = (bytes: Uint8Array, start: number, end: number): boolean => {
  let at = start;
  while (at < end) {
    if ((bytes[at] as number) < 0x80) {
      at = asciiEnd(bytes, at + 1, end);
      continue;
    }
    const length = lengthOfSequence(bytes, at, end);
    if (length === 0) return false;
    at += length;
  }
  return true;
};

/** Skips ASCII four bytes at a time, and may stop up to three bytes early. Most texts are all ASCII. */
const asciiEnd = (bytes: Uint8Array, start: number, end: number): number => {
  let at = start;
  for (; at + 4 <= end; at += 4) {
    const four =
      (bytes[at] as number) | (bytes[at + 1] as number) | (bytes[at + 2] as number) | (bytes[at + 3] as number);
    if (four >= 0x80) break;
  }
  return at;
};

/** Length of the well-formed multi-byte sequence at `at`; 0 if there is none. */
const lengthOfSequence = (bytes: Uint8Array, at: number, end: number): number => {
  const first = bytes[at] as number;
  if (first < 0xc2 || first > 0xf4) return 0;
  const length = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
  if (at + length > end) return 0;
  for (let index = 1; index < length; index += 1) if (((bytes[at + index] as number) & 0xc0) !== 0x80) return 0;
  const second = bytes[at + 1] as number;
  if (first === 0xe0 && second < 0xa0) return 0;
  if (first === 0xed && second > 0x9f) return 0;
  if (first === 0xf0 && second < 0x90) return 0;
  if (first === 0xf4 && second > 0x8f) return 0;
  return length;
};

/** Keep a leading U+FEFF: it is a character of the text. */
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** In Node.js, these methods of `Buffer` take a fraction of the decoder's time. */
const { latin1Slice, utf8Slice } =
  (globalThis as { readonly Buffer?: { readonly prototype: Slicing } }).Buffer?.prototype ?? {};

interface Slicing {
  readonly latin1Slice?: Slice;
  readonly utf8Slice?: Slice;
}

type Slice = (this: Uint8Array, start: number, end: number) => string;

const encoder = new TextEncoder();
const { Buffer: NodeBuffer } = globalThis as { readonly Buffer?: { from(text: string): Uint8Array } };

/** The bytes may share their `ArrayBuffer` with others: on Node.js, that takes a fraction of the time. */
export const encodeText: (text: string) => Uint8Array = NodeBuffer
  ? (text) => NodeBuffer.from(text)
  : (text) => encoder.encode(text);

/** Decodes well-formed UTF-8. */
export const decodeText: (bytes: Uint8Array, start: number, end: number) => string = utf8Slice
  ? (bytes, start, end) => utf8Slice.call(bytes, start, end)
  : (bytes, start, end) => decoder.decode(bytes.subarray(start, end));

/** Like `decodeText`, of the bytes that `view` shows from their start. Takes a third less time for ASCII. */
export const decodeSeen: (view: DataView, bytes: Uint8Array, start: number, end: number) => string = latin1Slice
  ? (view, bytes, start, end) =>
      isAscii(view, start, end) ? latin1Slice.call(bytes, start, end) : decodeText(bytes, start, end)
  : (_, bytes, start, end) => decodeText(bytes, start, end);

/** Reads sixteen bytes at a time, then four. */
export const isAscii = (view: DataView, start: number, end: number): boolean => {
  let bits = 0;
  let at = start;
  for (; at + 16 <= end; at += 16)
    bits |= view.getInt32(at) | view.getInt32(at + 4) | view.getInt32(at + 8) | view.getInt32(at + 12);
  for (; at + 4 <= end; at += 4) bits |= view.getInt32(at);
  for (; at < end; at += 1) bits |= view.getUint8(at);
  return (bits & 0x80808080) === 0;
};

/** A lone surrogate has no UTF-8 encoding. */
export const hasLoneSurrogate = (text: string): boolean => /\p{Surrogate}/u.test(text);
