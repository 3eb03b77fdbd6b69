import { TextError } from "@concordat/config";
import { BACKSLASH, CLOSE_ARRAY, CLOSE_OBJECT, COMMA, NEWLINE, OPEN_ARRAY, OPEN_OBJECT, QUOTE } from "./characters.js";

/** The bytes of one JSON value in a stream, with its position. */
export interface JsonDocument {
  /** The line on which the document starts, counting from 1. */
  readonly line: number;
  /** The number of bytes that precede the document on that line. */
  readonly columnsBefore: number;
  readonly bytes: Uint8Array;
  /** The number of input bytes up to the end of the document. */
  readonly bytesRead: number;
}

const BLANK: ReadonlySet<number> = new Set([0x20, 0x09, 0x0d, NEWLINE]);

/**
 * Splits a JSON stream into the elements of an array or into consecutive values, which may span lines. An unterminated
 * array yields a final document that is invalid JSON. Memory use is bounded by the largest value.
 *
 * @throws TextError if a value is larger than `bytesMax`, before the whole value is in memory
 */
export async function* jsonDocuments(
  chunks: AsyncIterable<Uint8Array>,
  bytesMax = Number.POSITIVE_INFINITY,
): AsyncGenerator<JsonDocument> {
  let line = 1;
  let lineStart = 0;
  let bytesBefore = 0;
  let arrays = 0;
  let depth = 0;
  let isInside = false;
  let isString = false;
  let isEscaped = false;
  let place = { line, columnsBefore: 0 };
  let pending: Uint8Array[] = [];
  let pendingBytes = 0;
  const documentOf = (tail: Uint8Array, bytesRead: number): JsonDocument => {
    const bytes = pending.length === 0 ? tail : Buffer.concat([...pending, tail]);
    pending = [];
    pendingBytes = 0;
    isInside = false;
    return { ...place, bytes, bytesRead };
  };
  for await (const chunk of chunks) {
    let from = 0;
    for (let index = 0; index < chunk.length; index += 1) {
      const byte = chunk[index] as number;
      if (byte === NEWLINE) {
        line += 1;
        lineStart = bytesBefore + index + 1;
      }
      if (isString) {
        if (isEscaped) isEscaped = false;
        else if (byte === BACKSLASH) isEscaped = true;
        else if (byte === QUOTE) isString = false;
        continue;
      }
      const isEndOfScalar = depth === 0 && (byte === COMMA || byte === CLOSE_ARRAY || byte === NEWLINE);
      if (isInside && isEndOfScalar) yield documentOf(chunk.subarray(from, index), bytesBefore + index);
      if (!isInside) {
        if (byte === CLOSE_ARRAY && arrays > 0) arrays -= 1;
        else if (byte === OPEN_ARRAY && arrays === 0) arrays += 1;
        else if (!BLANK.has(byte) && !(byte === COMMA && arrays > 0)) {
          isInside = true;
          from = index;
          place = { line, columnsBefore: bytesBefore + index - lineStart };
        }
        if (!isInside) continue;
      }
      if (byte === QUOTE) isString = true;
      else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) depth += 1;
      else if ((byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) && depth > 0) {
        depth -= 1;
        if (depth === 0) yield documentOf(chunk.subarray(from, index + 1), bytesBefore + index + 1);
      }
    }
    if (isInside) pending.push(chunk.subarray(from));
    if (isInside) pendingBytes += chunk.length - from;
    if (pendingBytes > bytesMax)
      throw new TextError(
        `starts a value larger than ${Math.round(bytesMax / 2 ** 20)} MiB, which exceeds the size limit for an entry`,
        place.line,
        "Store large files elsewhere, and put only their names in the entries.",
      );
    bytesBefore += chunk.length;
  }
  if (isInside) yield documentOf(new Uint8Array(0), bytesBefore);
  if (arrays > 0) {
    place = { line, columnsBefore: bytesBefore - lineStart };
    yield documentOf(Uint8Array.of(OPEN_ARRAY), bytesBefore);
  }
}
