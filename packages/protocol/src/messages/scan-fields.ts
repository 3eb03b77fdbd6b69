import { writtenBytes } from "../messagepack/byte-writer.js";
import { checkedItemEnd } from "../messagepack/item-end.js";
import { joinedBytes } from "../messagepack/joined-bytes.js";
import { malformed } from "../messagepack/malformed.js";
import { scanScalar } from "../messagepack/scan-value.js";
import { isContainer, isText } from "../messagepack/token.js";
import { decodeText } from "../messagepack/utf8.js";
import type { WireReader } from "../messagepack/wire-reader.js";
import { type ArrayShape, boundOf, type MessageLimits, type Shape, TEXT_GUARD } from "./field.js";

/**
 * Checks the elements of an array against `shape`, after the caller has read the array header. Returns bytes that are
 * safe to decode: they have the right structure, are canonical, respect `limits`, and omit elements added by later
 * versions.
 *
 * Throws `Malformed` for invalid input. The bytes are copied only if some of them must be replaced or omitted.
 */
export const scanFields = (
  reader: WireReader,
  { elements, countMin }: ArrayShape,
  count: number,
  limits: MessageLimits,
): Uint8Array => {
  if (count < countMin) malformed(`expected at least ${countMin} fields, but got ${count}`, reader.at);
  const scan = new FieldScan(reader, limits);
  const start = reader.at;
  for (const element of elements.slice(0, count)) scan.take(element);
  return scan.bytesFrom(start);
};

/** Skips `count` unknown items from a newer protocol version. */
export const skipItems = (reader: WireReader, count: number, { depthMax }: MessageLimits): void => {
  for (let left = count; left > 0; left -= 1) reader.at = checkedItemEnd(reader.bytes, reader.at, reader.end, depthMax);
};

/** Replaces the range from `from` to `to` with `bytes` before decoding. */
interface Replacement {
  readonly from: number;
  readonly to: number;
  readonly bytes: Uint8Array;
}

class FieldScan {
  readonly #reader: WireReader;
  readonly #limits: MessageLimits;
  /** The replacements, in ascending order of offset. */
  readonly #replacements: Replacement[] = [];

  constructor(reader: WireReader, limits: MessageLimits) {
    this.#reader = reader;
    this.#limits = limits;
  }

  bytesFrom(start: number): Uint8Array {
    const { bytes, at: end } = this.#reader;
    if (this.#replacements.length === 0) return bytes.subarray(start, end);
    const pieces: Uint8Array[] = [];
    let copied = start;
    for (const { from, to, bytes: others } of this.#replacements) {
      pieces.push(bytes.subarray(copied, from), others);
      copied = to;
    }
    return joinedBytes([...pieces, bytes.subarray(copied, end)]);
  }

  take(shape: Shape): void {
    const reader = this.#reader;
    switch (shape.kind) {
      case "scalar":
        if (!(shape.isLenient && this.#skipsOther())) this.#scalar();
        break;
      case "optional":
        if (!reader.nil()) this.take(shape.of);
        break;
      case "list": {
        const start = reader.at;
        const count = reader.array();
        const countMax = boundOf(shape.countMax, this.#limits);
        if (count > countMax) malformed(`got ${count} ${shape.what}, but the limit is ${countMax}`, start);
        for (let index = 0; index < count; index += 1) this.take(shape.of);
        break;
      }
      case "array":
        this.#array(shape);
        break;
    }
  }

  #array({ elements, countMin }: ArrayShape): void {
    const reader = this.#reader;
    const start = reader.at;
    const count = reader.array();
    if (count < countMin) malformed(`expected at least ${countMin} fields, but got ${count}`, reader.at);
    const later = count - elements.length;
    if (later > 0) this.#replace(start, (writer) => writer.array(elements.length));
    for (let index = 0; index < elements.length && index < count; index += 1) this.take(elements[index] as Shape);
    if (later <= 0) return;
    const laterStart = reader.at;
    skipItems(reader, later, this.#limits);
    this.#replace(laterStart, () => undefined);
  }

  /** Replaces the next item with nil if it is an array, a map or nil, and returns whether it did. */
  #skipsOther(): boolean {
    const reader = this.#reader;
    const start = reader.at;
    if (!(reader.nil() || isContainer(reader.peek()))) return false;
    reader.at = start;
    skipItems(reader, 1, this.#limits);
    this.#replace(start, (writer) => writer.nil());
    return true;
  }

  #scalar(): void {
    const reader = this.#reader;
    const start = reader.at;
    const token = reader.peek();
    if (isContainer(token)) malformed("expected a scalar, but got an array or a map", start);
    if (!isText(token)) {
      scanScalar(reader, token);
      return;
    }
    const content = reader.text();
    const { bytes, at: end } = reader;
    const first = bytes[content];
    const isMark = first === 0xef && bytes[content + 1] === 0xbb && bytes[content + 2] === 0xbf;
    if (end > content && (isMark || first === TEXT_GUARD.charCodeAt(0)))
      this.#replace(start, (writer) => writer.text(TEXT_GUARD + decodeText(bytes, content, end)));
  }

  /** Replaces the bytes from `from` to the current position. */
  #replace(from: number, write: Parameters<typeof writtenBytes>[0]): void {
    this.#replacements.push({ from, to: this.#reader.at, bytes: writtenBytes(write) });
  }
}
