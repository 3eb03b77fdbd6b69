/**
 * A UUID as 36 lower-case characters. In this form, UUIDs have the same sort order whether they are compared as strings
 * or as bytes.
 */
export type Uuid = string & { readonly uuid: "entry" | "server" | "domain" };

/** Identifies one incarnation of a replica. A replica gets a new server UUID after a refresh or restore. */
export type ServerUuid = string & { readonly uuid: "server" };

/** Identifies a domain, which is one database together with all of its replicas. */
export type DomainUuid = string & { readonly uuid: "domain" };

/**
 * The size of a UUID in bytes.
 *
 * @internal
 */
export const UUID_BYTES = 16;

const DIGITS = "0123456789abcdef";
const UUID_LENGTH = 36;
const HYPHEN = 0x2d;
const NO_DIGIT = 0x100;

/** The position of each byte's first digit in a UUID. */
const POSITIONS = Uint8Array.of(0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34);

/** The character code of each hexadecimal digit. */
const CODES = Uint8Array.from(DIGITS, (digit) => digit.charCodeAt(0));

/** The value of each hexadecimal digit by character code, or `NO_DIGIT` for any other ASCII character. */
const VALUES = new Uint16Array(128).fill(NO_DIGIT);
for (const [value, code] of CODES.entries()) VALUES[code] = value;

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
  if (text.length !== UUID_LENGTH) return false;
  for (let at = 8; at <= 23; at += 5) if (text.charCodeAt(at) !== HYPHEN) return false;
  let bits = 0;
  for (let index = 0; index < UUID_BYTES; index += 1) {
    const at = POSITIONS[index] as number;
    bits |= (VALUES[text.charCodeAt(at)] ?? NO_DIGIT) | (VALUES[text.charCodeAt(at + 1)] ?? NO_DIGIT);
  }
  return bits < NO_DIGIT;
};

/**
 * A scratch array for building each UUID in one call. A concatenated string would make map lookups four times slower.
 */
const characters = Array.from({ length: UUID_LENGTH }, () => HYPHEN);

/** Reads a UUID from the 16 bytes at `offset`. The caller must ensure that they exist. */
export const uuidFromBytes = <U extends Uuid | ServerUuid | DomainUuid = Uuid>(bytes: Uint8Array, offset = 0): U => {
  for (let index = 0; index < UUID_BYTES; index += 1) {
    const at = POSITIONS[index] as number;
    const byte = bytes[offset + index] as number;
    characters[at] = CODES[byte >> 4] as number;
    characters[at + 1] = CODES[byte & 0xf] as number;
  }
  return String.fromCharCode.apply(undefined, characters) as U;
};

/**
 * Writes the 16 bytes of a UUID into `target` at `offset`.
 *
 * @internal
 */
export const writeUuid = (uuid: Uuid | ServerUuid | DomainUuid, target: Uint8Array, offset = 0): void => {
  for (let index = 0; index < UUID_BYTES; index += 1) {
    const at = POSITIONS[index] as number;
    target[offset + index] =
      ((VALUES[uuid.charCodeAt(at)] as number) << 4) | (VALUES[uuid.charCodeAt(at + 1)] as number);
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

/**
 * Creates a version 7 UUID (RFC 9562) from a time and 16 random bytes. Such UUIDs sort by `micros`, and keep 62 random
 * bits.
 *
 * @internal
 */
export const timedUuid = (micros: number, randomBytes: Uint8Array): Uuid => {
  const bytes = randomBytes.slice(0, UUID_BYTES);
  // The 12 bits after the version hold the fraction of the millisecond, as in method 3 of the RFC.
  const fraction = Math.floor((micros % 1_000) * 4.096);
  bytes[6] = fraction >> 8;
  bytes[7] = fraction;
  for (let at = 5, rest = Math.floor(micros / 1_000); at >= 0; at -= 1, rest = Math.floor(rest / 256))
    bytes[at] = rest % 256;
  return uuidFromBytes<Uuid>(withVersion(bytes, 7));
};

/**
 * Creates a name-based version 5 UUID (RFC 9562) from a SHA-1 hash.
 *
 * @internal
 */
export const hashedUuid = (sha1: Uint8Array): Uuid => uuidFromBytes<Uuid>(withVersion(sha1.slice(0, UUID_BYTES), 5));

const withVersion = (bytes: Uint8Array, version: number): Uint8Array => {
  bytes[6] = ((bytes[6] as number) & 0x0f) | (version << 4);
  bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80;
  return bytes;
};
