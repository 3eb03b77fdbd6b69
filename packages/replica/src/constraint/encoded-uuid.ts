import { parseUuid, type Uuid, type ValueBytes } from "@concordat/crdt";
import { decodeText, readValue } from "@concordat/protocol";

/** The encoding of a UUID as a string, with `x` for any lower-case hexadecimal digit. */
const PATTERN = "\xd9\x24xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
const ANY_DIGIT = 0x78;

/** Returns whether a value is a UUID in its canonical spelling, without decoding the value. */
export const isEncodedUuid = (value: ValueBytes): boolean => {
  if (value.length !== PATTERN.length) return false;
  for (let at = 0; at < PATTERN.length; at += 1) {
    const byte = value[at] as number;
    const wanted = PATTERN.charCodeAt(at);
    const isDigit = (byte >= 0x30 && byte <= 0x39) || (byte >= 0x61 && byte <= 0x66);
    if (wanted === ANY_DIGIT ? !isDigit : byte !== wanted) return false;
  }
  return true;
};

/** Returns the UUID that a value spells in upper or lower case, or `undefined` if it is no UUID. */
export const readUuid = (value: ValueBytes): Uuid | undefined => {
  if (isEncodedUuid(value)) return decodeText(value, 2, value.length) as Uuid;
  const decoded = readValue(value);
  return typeof decoded === "string" ? parseUuid(decoded) : undefined;
};
