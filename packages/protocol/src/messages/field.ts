import { type DomainUuid, type ServerUuid, UUID_BYTES, type Uuid, uuidFromBytes } from "@concordat/crdt";
import type { ProtocolLimits } from "../limits.js";
import type { ByteWriter } from "../messagepack/byte-writer.js";
import { Malformed, malformed } from "../messagepack/malformed.js";
import { writeUuidTo } from "../messagepack/write-uuid.js";

/** The protocol limits that apply when a message is decoded. */
export type MessageLimits = Pick<ProtocolLimits, "attributeNameBytesMax" | "depthMax" | "entryBytesMax" | "serversMax">;

type Bound = number | ((limits: MessageLimits) => number);

export const boundOf = (bound: Bound, limits: MessageLimits): number =>
  typeof bound === "number" ? bound : bound(limits);

/** The MessagePack structure of a field. `scanFields` checks it before anything is decoded. */
export type Shape =
  /** If `isLenient` is set, an array or map in this position is read as nil instead of being rejected. */
  | { readonly kind: "scalar"; readonly isLenient?: boolean }
  | { readonly kind: "optional"; readonly of: Shape }
  | { readonly kind: "list"; readonly of: Shape; readonly countMax: Bound; readonly what: string }
  /** `elements` lists the fields that this version knows. A peer may send only the first `countMin`. */
  | { readonly kind: "array"; readonly elements: readonly Shape[]; readonly countMin: number };

export interface Field<T, S extends Shape = Shape> {
  readonly shape: S;
  /** Converts a decoded item. Throws `Malformed` if its type, length or range is wrong. */
  readonly read: (decoded: unknown, limits: MessageLimits) => T;
  /** Encodes a value. Throws `Malformed` if it violates a fixed bound. Configurable limits are not checked. */
  write(writer: ByteWriter, value: T): void;
}

const scalar = <T>(read: Field<T>["read"], write: Field<T>["write"]): Field<T> => ({
  shape: { kind: "scalar" },
  read,
  write,
});

export const integer = scalar(
  (decoded) =>
    typeof decoded === "number" && Number.isSafeInteger(decoded) && decoded >= 0
      ? decoded
      : malformed("expected an integer from 0 to 2^53 - 1"),
  (writer, value) => writer.count(value),
);

export const boolean = scalar(
  (decoded) => (typeof decoded === "boolean" ? decoded : malformed("expected a boolean")),
  (writer, value) => writer.boolean(value),
);

const utf8 = new TextEncoder();

const textWithin = (given: string, bytesMax: number): string => {
  // A UTF-16 code unit takes at most three bytes in UTF-8.
  if (3 * given.length <= bytesMax) return given;
  const { length } = utf8.encode(given);
  return length <= bytesMax ? given : malformed(`the string has ${length} bytes, but the limit is ${bytesMax}`);
};

/**
 * `scanFields` prepends this character to strings that start with a byte order mark or with this character. Without it,
 * msgpackr may drop the byte order mark, depending on the string's length and on whether its native decoder is loaded.
 */
export const TEXT_GUARD = "\0";

/** Defines a string field of at most `bytesMax` UTF-8 bytes. */
export const text = (bytesMax: Bound): Field<string> =>
  scalar(
    (scanned, limits) => {
      if (typeof scanned !== "string") return malformed("expected a string");
      const decoded = scanned.startsWith(TEXT_GUARD) ? scanned.slice(TEXT_GUARD.length) : scanned;
      return textWithin(decoded, boundOf(bytesMax, limits));
    },
    (writer, value) => writer.text(typeof bytesMax === "number" ? textWithin(value, bytesMax) : value),
  );

/** Defines a string field that is truncated at a character boundary when written. Lone surrogates become U+FFFD. */
export const cutText = (bytesMax: number): Field<string> => ({
  ...text(bytesMax),
  write: (writer, value) => {
    const bytes = new Uint8Array(bytesMax);
    const { written } = utf8.encodeInto(value, bytes);
    writer.text(new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes.subarray(0, written)));
  },
});

export const oneOf = <T extends string>(texts: readonly T[]): Field<T> =>
  scalar(
    (decoded) => texts.find((one) => one === decoded) ?? malformed(`expected one of ${texts.join(", ")}`),
    (writer, value) => writer.text(value),
  );

const bytesIn = (decoded: unknown): Uint8Array =>
  decoded instanceof Uint8Array ? decoded : malformed("expected binary data");

const exactly = (decoded: unknown, lengths: readonly number[]): Uint8Array => {
  const bytes = bytesIn(decoded);
  if (lengths.includes(bytes.length)) return bytes;
  return malformed(`expected ${lengths.join(" or ")} bytes of binary data, but got ${bytes.length}`);
};

/** Defines a binary field with one of the given lengths. Reading copies the bytes, so that the frame can be freed. */
export const binary = (...lengths: readonly number[]): Field<Uint8Array> =>
  scalar(
    (decoded) => new Uint8Array(exactly(decoded, lengths)),
    (writer, value) => writer.binary(exactly(value, lengths)),
  );

const bytesWithin = (bytes: Uint8Array, bytesMax: number): Uint8Array =>
  bytes.length <= bytesMax
    ? bytes
    : malformed(`the binary data has ${bytes.length} bytes, but the limit is ${bytesMax}`);

/** Defines a binary field of at most `bytesMax` bytes. Reading copies the bytes. */
export const binaryUpTo = (bytesMax: number): Field<Uint8Array> =>
  scalar(
    (decoded) => new Uint8Array(bytesWithin(bytesIn(decoded), bytesMax)),
    (writer, value) => writer.binary(bytesWithin(value, bytesMax)),
  );

/** Defines a binary field that is safe to ignore. An empty, oversized or non-binary item is read as `undefined`. */
export const binaryOrAbsent = (bytesMax: number): Field<Uint8Array | undefined> => ({
  shape: { kind: "scalar", isLenient: true },
  read: (decoded) =>
    decoded instanceof Uint8Array && decoded.length <= bytesMax && decoded.length > 0
      ? new Uint8Array(decoded)
      : undefined,
  write: (writer, value) => writer.binary(value ?? new Uint8Array(0)),
});

/** A flag that is safe to ignore. Any item other than `true` is read as `undefined`. */
export const flag: Field<true | undefined> = {
  shape: { kind: "scalar", isLenient: true },
  read: (decoded) => (decoded === true ? true : undefined),
  write: (writer, value) => boolean.write(writer, value === true),
};

const UUID_LENGTHS = [UUID_BYTES];

export const uuid = <U extends Uuid | ServerUuid | DomainUuid>(): Field<U> =>
  scalar(
    (decoded) => uuidFromBytes<U>(exactly(decoded, UUID_LENGTHS), 0),
    (writer, value) => writeUuidTo(writer, value),
  );

/** A field that holds an unsigned 64-bit integer as eight big-endian bytes. */
export const binary64 = scalar(
  (decoded) => {
    const bytes = exactly(decoded, [8]);
    return new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(0);
  },
  (writer, value) => {
    const bytes = new Uint8Array(8);
    new DataView(bytes.buffer).setBigUint64(0, value);
    writer.binary(bytes);
  },
);

/** Makes a field optional. `undefined` is encoded as nil. */
export const optional = <T>({ shape, read, write }: Field<T>): Field<T | undefined> => ({
  shape: { kind: "optional", of: shape },
  read: (decoded, limits) => (decoded === null || decoded === undefined ? undefined : read(decoded, limits)),
  write: (writer, value) => (value === undefined ? writer.nil() : write(writer, value)),
});

/** Defines a list of at most `countMax` elements. `what` names the elements in error messages. */
export const list = <T>(countMax: Bound, what: string, { shape, read, write }: Field<T>): Field<readonly T[]> => ({
  shape: { kind: "list", of: shape, countMax, what },
  read: (decoded, limits) => (decoded as readonly unknown[]).map((one) => read(one, limits)),
  write: (writer, values) => {
    if (typeof countMax === "number" && values.length > countMax)
      malformed(`got ${values.length} ${what}, but the limit is ${countMax}`);
    writer.array(values.length);
    for (const value of values) write(writer, value);
  },
});

/** Adds a consistency check to a field. `check` runs after reading, and throws `Malformed` for an invalid value. */
export const checked = <T, F extends Field<T>>(field: F & Field<T>, check: (value: T) => void): F => ({
  ...field,
  read: (decoded, limits) => {
    const value = field.read(decoded, limits);
    check(value);
    return value;
  },
});

export const mapped = <T, U>(
  { shape, read, write }: Field<T>,
  map: (value: T) => U,
  back: (value: U) => T,
): Field<U> => ({
  shape,
  read: (decoded, limits) => map(read(decoded, limits)),
  write: (writer, value) => write(writer, back(value)),
});

export type ArrayShape = Extract<Shape, { kind: "array" }>;

export interface ArrayField<T> extends Field<T, ArrayShape> {
  /** Returns how many elements `writeElements` writes. Trailing optional elements that are `undefined` are omitted. */
  countOf(value: T): number;
  writeElements(writer: ByteWriter, value: T): void;
}

/**
 * Defines an array with one element for each of `fields`, in order. Elements added by a later version are ignored.
 *
 * @param countMin The number of elements that every peer sends. Any missing elements after these are `undefined`.
 */
export const array = <T extends object>(
  fields: { readonly [K in keyof T]-?: Field<T[K]> },
  countMin?: number,
): ArrayField<T> => {
  const named = Object.entries<Field<unknown>>(fields);
  const elements = named.map(([, { shape }]) => shape);
  const least = countMin ?? named.length;
  const countOf = (value: T): number => {
    let count = named.length;
    while (count > least && (value as Record<string, unknown>)[named[count - 1]?.[0] ?? ""] === undefined) count -= 1;
    return count;
  };
  const writeElements = (writer: ByteWriter, value: T): void => {
    const count = countOf(value);
    let name = "";
    try {
      for (const [key, { write }] of count === named.length ? named : named.slice(0, count)) {
        name = key;
        write(writer, (value as Record<string, unknown>)[key]);
      }
    } catch (error) {
      throw ofField(name, error);
    }
  };
  return {
    shape: { kind: "array", elements, countMin: least },
    read: (decoded, limits) => {
      const values = decoded as readonly unknown[];
      const object: Record<string, unknown> = {};
      let name = "";
      try {
        for (let index = 0; index < named.length; index += 1) {
          const [key, { read }] = named[index] as (typeof named)[number];
          name = key;
          object[key] = read(values[index], limits);
        }
      } catch (error) {
        throw ofField(name, error);
      }
      return object as T;
    },
    write: (writer, value) => {
      writer.array(countOf(value));
      writeElements(writer, value);
    },
    countOf,
    writeElements,
  };
};

const ofField = (name: string, error: unknown): unknown =>
  error instanceof Malformed ? new Malformed(`${name}: ${error.message}`) : error;
