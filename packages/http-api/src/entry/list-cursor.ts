import { UUID_BYTES, type Uuid, uuidFromBytes, uuidToBytes } from "@concordat/crdt";
import { Problem } from "@concordat/json";

/**
 * Encodes a pagination cursor. The cursor is opaque to clients, so a later version can store more than the last UUID in
 * it.
 */
export const encodeListCursor = (after: Uuid): string =>
  Buffer.from([FORMAT, ...uuidToBytes(after)]).toString("base64url");

/** Converts one of the library's cursors for the order of UUIDs. Such a cursor ends with a UUID. */
export const listCursorOf = (cursor: string): string =>
  encodeListCursor(uuidFromBytes<Uuid>(Buffer.from(cursor, "base64url").subarray(-UUID_BYTES)));

/** Decodes a pagination cursor. Throws the problem `invalid_cursor` if this API did not issue it. */
export const decodeListCursor = (cursor: string): Uuid => {
  const bytes = Buffer.from(cursor, "base64url");
  const isOurs = bytes.length === 1 + UUID_BYTES && bytes[0] === FORMAT && bytes.toString("base64url") === cursor;
  if (isOurs) return uuidFromBytes<Uuid>(bytes, 1);
  throw invalidCursor();
};

export const invalidCursor = (cause?: unknown): Problem =>
  new Problem(
    "invalid_cursor",
    "The cursor is not valid for this query. Use the `next` or `previous` value of one of its pages, or omit it to start over.",
    { cause },
  );

const FORMAT = 1;
