/**
 * A UUID as 36 lower-case characters. In this form, UUIDs have the same sort order whether they are compared as strings
 * or as bytes.
 */
export type Uuid = string & { readonly uuid: "entry" | "server" | "domain" };

/** Identifies one incarnation of a replica. A replica gets a new server UUID after a refresh or restore. */
export type ServerUuid = string & { readonly uuid: "server" };

/** Identifies a domain, which is one database together with all of its replicas. */
export type DomainUuid = string & { readonly uuid: "domain" };

/** The size of a UUID in bytes. */
export const UUID_BYTES = 16;

const DIGITS = "0123456789abcdef";
/** The layout of a UUID, with a zero at the position of each digit. */
const FORM = "00000000-0000-0000-0000-000000000000";

const startsGroup = (index: number): boolean => index === 4 || index === 6 || index === 8 || index === 10;

/** Parses a UUID in upper or lower case. Returns `undefined` for any other string. */
export const parseUuid = <U extends Uuid | ServerUuid | DomainUuid = Uuid>(text: string): U | undefined => {
  if (isUuid(text)) return text as U;
  const lower = text.toLowerCase();
  return isUuid(lower) ? (lower as U) : undefined;
};

/**
 * Checks the format with a loop, because this runs on every entry read and a regular expression is several times
 * slower.
 */
const isUuid = (text: string): boolean => {
  if (text.length !== FORM.length) return false;
  for (let at = 0; at < FORM.length; at += 1) {
    const code = text.charCodeAt(at);
    const isDigit = (code >= 0x30 && code <= 0x39) || (code >= 0x61 && code <= 0x66);
    if (isDigit ? FORM.charCodeAt(at) !== 0x30 : code !== FORM.charCodeAt(at)) return false;
  }
  return true;
};

/**
 * A scratch array for building each UUID in one call. A concatenated string would make map lookups four times slower.
 */
const characters = new Array<number>(36).fill("-".charCodeAt(0));

/** Reads a UUID from the 16 bytes at `offset`. The caller must ensure that they exist. */
export const uuidFromBytes = <U extends Uuid | ServerUuid | DomainUuid = Uuid>(bytes: Uint8Array, offset = 0): U => {
  let position = 0;
  for (let index = 0; index < UUID_BYTES; index += 1) {
    if (startsGroup(index)) position += 1;
    const byte = bytes[offset + index] as number;
    characters[position] = DIGITS.charCodeAt(byte >> 4);
    characters[position + 1] = DIGITS.charCodeAt(byte & 0xf);
    position += 2;
  }
  return String.fromCharCode(...characters) as U;
};

/** The value of each hexadecimal digit, by character code. */
const DIGIT = new Uint8Array(128);
for (let digit = 0; digit < 16; digit += 1) DIGIT[DIGITS.charCodeAt(digit)] = digit;

/** Writes the 16 bytes of a UUID into `target` at `offset`. */
export const writeUuid = (uuid: Uuid | ServerUuid | DomainUuid, target: Uint8Array, offset = 0): void => {
  let position = 0;
  for (let index = 0; index < UUID_BYTES; index += 1) {
    if (startsGroup(index)) position += 1;
    const high = DIGIT[uuid.charCodeAt(position)] as number;
    const low = DIGIT[uuid.charCodeAt(position + 1)] as number;
    target[offset + index] = (high << 4) | low;
    position += 2;
  }
};

/** Returns the 16 bytes of a UUID. */
export const uuidToBytes = (uuid: Uuid | ServerUuid | DomainUuid): Uint8Array => {
  const bytes = new Uint8Array(UUID_BYTES);
  writeUuid(uuid, bytes);
  return bytes;
};

/** Creates a version 4 UUID (RFC 9562) from 16 random bytes. */
export const randomUuid = <U extends Uuid | ServerUuid | DomainUuid = Uuid>(randomBytes: Uint8Array): U =>
  uuidFromBytes<U>(withVersion(randomBytes.slice(0, UUID_BYTES), 4));

/** Creates a name-based version 5 UUID (RFC 9562) from a SHA-1 hash. */
export const hashedUuid = (sha1: Uint8Array): Uuid => uuidFromBytes<Uuid>(withVersion(sha1.slice(0, UUID_BYTES), 5));

const withVersion = (bytes: Uint8Array, version: number): Uint8Array => {
  bytes[6] = ((bytes[6] as number) & 0x0f) | (version << 4);
  bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80;
  return bytes;
};
