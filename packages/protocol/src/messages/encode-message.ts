import { writtenBytes } from "../messagepack/byte-writer.js";
import { shapeError } from "../messagepack/malformed.js";
import type { ArrayField } from "./field.js";
import type { Message } from "./message.js";
import { MESSAGE_FIELDS } from "./message-fields.js";
import { MESSAGE_TYPES } from "./message-type.js";

/**
 * Encodes `message` as the parts of one frame's payload. A chunk's records are not copied, so do not modify them until
 * the frame is sent. The text of an `error` message is truncated to its limit.
 *
 * @throws ProtocolError `shape` if a number is not an integer from 0 to 2^53 - 1, a commit or digest has the wrong
 * length, or a string exceeds its limit.
 */
export const encodeMessage = (message: Message): readonly Uint8Array[] => {
  const fields = MESSAGE_FIELDS[message.type] as ArrayField<object>;
  try {
    const records = message.type === "chunk" ? message.records : undefined;
    const opening = writtenBytes((writer) => {
      writer.array(1 + fields.countOf(message) + (records ? 1 : 0));
      writer.integer(MESSAGE_TYPES[message.type]);
      fields.writeElements(writer, message);
      if (records) writer.array(records.length);
    });
    return records && records.length > 0 ? [opening, records.bytes] : [opening];
  } catch (error) {
    throw shapeError(error, () => message.type, "caller");
  }
};
