import type { ByteWriter } from "../messagepack/byte-writer.js";
import { decodeName } from "../messagepack/name-cache.js";
import { isSame, viewOf } from "../messagepack/views.js";
import type { WireReader } from "../messagepack/wire-reader.js";

/** An attribute name with precomputed forms, shared by all entries that have the attribute. */
export interface AttributeName {
  readonly text: string;
  /** The UTF-16 code units of `text`, which are faster to read from an array. */
  readonly units: Uint16Array;
  /** Whether comparing `text` with any other name by code units gives the same order as comparing UTF-8 bytes. */
  readonly sortsAsBytes: boolean;
  /** The name as a JSON object key in UTF-8, with a leading comma and a trailing colon. */
  readonly member: Uint8Array;
}

interface RecurringAttribute {
  readonly name: AttributeName;
  /** The bytes that start this attribute in a record: its name followed by `ONE_REGISTER`. */
  readonly opening: Uint8Array;
  readonly openingView: DataView;
}

/** The start of a map whose only key is the merge type `register`. */
const ONE_REGISTER = Uint8Array.of(0x81, 0xa8, ...new TextEncoder().encode("register"));
const ONE_REGISTER_VIEW = new DataView(ONE_REGISTER.buffer);

const NAMES_MAX = 1024;

/** Caches attributes by name. The cache is cleared when it is full. */
const known = new Map<string, RecurringAttribute>();

/** The number of leading attributes in a record whose names are remembered by position. */
export const PLACES = 64;

/**
 * The attribute most recently seen at each position in a record. Most entries have the same layout as the previous one.
 */
const recent = new Array<RecurringAttribute | undefined>(PLACES).fill(undefined);

/**
 * Reads the name of the attribute at position `place` in a validated record, and stops before its register state. In
 * most cases, this requires only a byte comparison. Returns `undefined` without advancing unless the attribute consists
 * of just a register.
 */
export const takeRegisterName = (reader: WireReader, place: number): AttributeName | undefined => {
  const { bytes, at } = reader;
  const view = viewOf(bytes);
  const expected = recent[place];
  const length = expected?.opening.length ?? 0;
  if (expected && at + length <= reader.end && isSame(view, at, expected.openingView, 0, length)) {
    reader.at = at + length;
    return expected.name;
  }
  const start = reader.knownText();
  const end = reader.at;
  reader.at += ONE_REGISTER.length;
  if (reader.at > reader.end || !isSame(view, end, ONE_REGISTER_VIEW, 0, ONE_REGISTER.length)) {
    reader.at = at;
    return undefined;
  }
  const text = decodeName(bytes, start, end);
  const attribute = known.get(text) ?? learn(text, new Uint8Array(bytes.subarray(at, reader.at)));
  if (place < PLACES) recent[place] = attribute;
  return attribute.name;
};

/** Writes the bytes that `takeRegisterName` reads. */
export const writeRegisterName = (writer: ByteWriter, name: string): void => {
  const opening = known.get(name)?.opening;
  if (opening === undefined) writer.text(name);
  writer.raw(opening ?? ONE_REGISTER);
};

const learn = (text: string, opening: Uint8Array): RecurringAttribute => {
  const attribute = { name: nameOf(text), opening, openingView: new DataView(opening.buffer) };
  if (known.size === NAMES_MAX) known.clear();
  known.set(attribute.name.text, attribute);
  return attribute;
};

const nameOf = (text: string): AttributeName => {
  const units = Uint16Array.from({ length: text.length }, (_, index) => text.charCodeAt(index));
  return {
    text: internalized(text),
    units,
    sortsAsBytes: units.every((unit) => unit < FIRST_SURROGATE),
    member: encoder.encode(`,${JSON.stringify(text)}:`),
  };
};

const encoder = new TextEncoder();

const FIRST_SURROGATE = 0xd800;

/** Returns the interned copy of a string, because V8 looks up properties faster with interned keys. */
const internalized = (name: string): string => Object.keys({ [name]: true })[0] as string;
