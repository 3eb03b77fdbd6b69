import { malformed } from "./malformed.js";
import { isContainer, isMap, isText } from "./token.js";
import { compareSpans } from "./utf8.js";
import type { WireReader } from "./wire-reader.js";

/**
 * The maximum number of arrays and maps in one value, including nested ones. A limit on bytes is not enough, because an
 * empty map takes 1 byte on the wire but about 60 in memory.
 */
export const VALUE_CONTAINERS_MAX = 262_144;

/**
 * The scanner's stack. For each open array or map, it holds the number of remaining values and the previous map key.
 */
const valuesLeft: number[] = [];
const keyStart: number[] = [];
const keyEnd: number[] = [];
/** Special values of `keyStart` for containers that have no previous key. */
const NO_KEY_YET = -1;
const IS_ARRAY = -2;

const float = /* @__PURE__ */ new DataView(/* @__PURE__ */ new ArrayBuffer(8));

/**
 * Checks that one value is valid and canonically encoded, without decoding, allocation or recursion. Throws `Malformed`
 * otherwise. See `spec/protocol.md`, "Values".
 */
export const scanValue = (reader: WireReader, depthMax: number): void => {
  const token = reader.peek();
  if (isContainer(token)) scanContainer(reader, depthMax);
  else scanScalar(reader, token);
};

const scanContainer = (reader: WireReader, depthMax: number): void => {
  let depth = 0;
  let containers = 0;
  for (;;) {
    const token = reader.peek();
    if (isContainer(token)) {
      if (depth >= depthMax) malformed(`the value is nested deeper than ${depthMax} levels`, reader.at);
      containers += 1;
      if (containers > VALUE_CONTAINERS_MAX)
        malformed(`the value contains more than ${VALUE_CONTAINERS_MAX} arrays and maps`, reader.at);
      const count = isMap(token) ? reader.map() : reader.array();
      depth += 1;
      // Add one, because the decrement below also runs right after a container is opened.
      valuesLeft[depth] = count + 1;
      keyStart[depth] = isMap(token) ? NO_KEY_YET : IS_ARRAY;
    } else {
      scanScalar(reader, token);
    }
    depth = depthAfterItem(valuesLeft, depth);
    if (depth === 0) return;
    if (keyStart[depth] !== IS_ARRAY) scanKey(reader, depth);
  }
};

/** Finishes an item at `depth`, closes every array and map that the item completes, and returns the new depth. */
const depthAfterItem = (valuesLeft: number[], depth: number): number => {
  let open = depth;
  while (open > 0) {
    const rest = (valuesLeft[open] as number) - 1;
    valuesLeft[open] = rest;
    if (rest > 0) break;
    open -= 1;
  }
  return open;
};

const scanKey = (reader: WireReader, depth: number): void => {
  const start = reader.text();
  const before = keyStart[depth] as number;
  if (before !== NO_KEY_YET && compareSpans(reader.bytes, before, keyEnd[depth] as number, start, reader.at) >= 0) {
    malformed("map keys are out of order or duplicated", start);
  }
  keyStart[depth] = start;
  keyEnd[depth] = reader.at;
};

/** Checks the item that starts with `token`, which must not be an array or a map. */
export const scanScalar = (reader: WireReader, token: number): void => {
  if (token < 0x80 || token >= 0xe0 || token === 0xc2 || token === 0xc3) {
    reader.at += 1;
  } else if (isText(token)) {
    reader.text();
  } else if (token >= 0xc4 && token <= 0xc6) {
    reader.binary();
  } else if (token === 0xcb) {
    scanFloat64(reader);
  } else if (token >= 0xcc && token <= 0xce) {
    reader.integer();
  } else if (token >= 0xcf && token <= 0xd3) {
    scanWideOrNegative(reader, token);
  } else {
    malformed(FORBIDDEN.get(token) ?? "extension types are not allowed", reader.at);
  }
};

const FORBIDDEN = new Map([
  [0xc0, "nil is not allowed as a value"],
  [0xc1, "the reserved type code 0xc1 is not allowed"],
  [0xca, "32-bit floating-point numbers are not allowed"],
]);

const scanFloat64 = (reader: WireReader): void => {
  const start = reader.at;
  reader.at += 1;
  float.setUint32(0, reader.unsigned(4));
  float.setUint32(4, reader.unsigned(4));
  const value = float.getFloat64(0);
  if (!Number.isFinite(value)) malformed("a number is not finite", start);
  if (Number.isSafeInteger(value)) malformed("an integer is encoded as floating point", start);
};

const scanWideOrNegative = (reader: WireReader, token: number): void => {
  const start = reader.at;
  reader.at += 1;
  switch (token) {
    case 0xcf: {
      const high = reader.unsigned(4);
      reader.unsigned(4);
      if (high === 0) malformed("an integer is not in its shortest form", start);
      return;
    }
    case 0xd0:
      requireNegative(reader.unsigned(1), 0x80, 0xe0, start);
      return;
    case 0xd1:
      requireNegative(reader.unsigned(2), 0x8000, 0xff80, start);
      return;
    case 0xd2:
      requireNegative(reader.unsigned(4), 0x8000_0000, 0xffff_8000, start);
      return;
    default: {
      const high = reader.unsigned(4);
      const low = reader.unsigned(4);
      if (high === 0xffff_ffff && low >= 0x8000_0000) malformed("an integer is not in its shortest form", start);
      if (high < 0x8000_0000) malformed("a non-negative integer uses a signed encoding", start);
    }
  }
};

/**
 * Checks a two's complement integer that was read as unsigned. Values below `least` are rejected because they are not
 * negative. Values of `short` or more are rejected because they have a shorter encoding.
 */
const requireNegative = (value: number, least: number, short: number, start: number): void => {
  if (value < least) malformed("a non-negative integer uses a signed encoding", start);
  if (value >= short) malformed("an integer is not in its shortest form", start);
};
