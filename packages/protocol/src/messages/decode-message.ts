import { Unpackr } from "msgpackr/unpack";
import { malformed, shapeError } from "../messagepack/malformed.js";
import { WireReader } from "../messagepack/wire-reader.js";
import { ProtocolError } from "../protocol-error.js";
import { readRecords } from "../record/read-records.js";
import type { MessageLimits } from "./field.js";
import type { Message } from "./message.js";
import { MESSAGE_FIELDS } from "./message-fields.js";
import { belongsTo, type Direction, messageTypeOf } from "./message-type.js";
import { scanFields, skipItems } from "./scan-fields.js";

/**
 * Decodes the message in `payload`. The structure is checked before any objects are allocated. A chunk's records remain
 * views of `payload` and are not validated, so pass them to `decodeEntry` or `validateEntry`.
 *
 * @param direction Whether to accept requests or replies. `hello` and `error` are accepted in both directions.
 * @throws ProtocolError `shape` for an invalid message, `frame` for trailing bytes, or `unexpected_message` if the
 * message has an unknown type or the wrong direction.
 */
export const decodeMessage = (payload: Uint8Array, direction: Direction, limits: MessageLimits): Message => {
  const reader = new WireReader(payload);
  let type: Message["type"] | undefined;
  try {
    const count = reader.array();
    if (count === 0) malformed("the message type is missing", reader.at);
    type = readType(reader, direction);
    const message = readMessage(reader, type, count - 1, limits);
    if (reader.at !== reader.end) throw leftOver(type, reader.end - reader.at);
    return message;
  } catch (error) {
    throw shapeError(error, () => type ?? "message", "peer");
  }
};

const readType = (reader: WireReader, direction: Direction): Message["type"] => {
  const number = reader.integer();
  const type = messageTypeOf(number);
  if (type === undefined) throw unexpected(`a message of unknown type ${number}`);
  if (!belongsTo(type, direction)) throw unexpected(`${type}, which is not a ${direction}`);
  return type;
};

const readMessage = (reader: WireReader, type: Message["type"], count: number, limits: MessageLimits): Message => {
  const { shape, read } = MESSAGE_FIELDS[type];
  const bytes = scanFields(reader, shape, count, limits);
  const fields = read(bytes.length === 0 ? [] : unpackr.unpackMultiple(bytes), limits);
  const later = count - shape.elements.length;
  if (type !== "chunk") {
    skipItems(reader, later, limits);
    return { type, ...fields } as Message;
  }
  if (later < 1) malformed("the records are missing", reader.at);
  const records = readRecords(reader, limits.entryBytesMax);
  skipItems(reader, later - 1, limits);
  return { type, ...fields, records } as Message;
};

/** Integers above 2^53 lose precision in this decoder, but `MESSAGE_FIELDS` rejects them anyway. */
const unpackr = new Unpackr({ useRecords: false, int64AsType: "number" });

const unexpected = (what: string): ProtocolError =>
  new ProtocolError("unexpected_message", `The partner sent ${what}.`, { blame: "peer" });

const leftOver = (type: string, bytes: number): ProtocolError =>
  new ProtocolError("frame", `The ${type} message is followed by ${bytes} trailing bytes.`, { blame: "peer" });
