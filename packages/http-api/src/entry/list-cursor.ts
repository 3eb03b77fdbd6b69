import { UUID_BYTES, type Uuid, uuidFromBytes, uuidToBytes } from "@concordat/crdt";
import { Problem } from "@concordat/json";

/** Encodes a pagination cursor. It is opaque to clients, so that it can later hold more than the last UUID. */
export const encodeListCursor = (after: Uuid): string =>
  Buffer.from([FORMAT, ...uuidToBytes(after)]).toString("base64url");

/** Decodes a pagination cursor. Throws the problem `invalid_cursor` if this API did not issue it. */
export const decodeListCursor = (cursor: string): Uuid => {
  const bytes = Buffer.from(cursor, "base64url");
  const isOurs = bytes.length === 1 + UUID_BYTES && bytes[0] === FORMAT && bytes.toString("base64url") === cursor;
  if (isOurs) return uuidFromBytes<Uuid>(bytes, 1);
  throw new Problem(
    "invalid_cursor",
    "The cursor was not issued by this API. Use the `next` value of the previous page, or omit it to start over.",
  );
};

const FORMAT = 1;
