import { keepReadings } from "./counter-readings.js";
import { dateAt, isDate } from "./date-value.js";

/** No valid argument is nested this deeply. The limit ends the copying of a circular structure. */
const DEPTH_MAX = 128;

/**
 * Returns a deep copy of an argument or a result, so that the application and the database never share mutable memory.
 *
 * Objects, arrays, dates and byte arrays are copied, even if they are reactive proxies or come from another realm, which
 * `structuredClone` rejects. Functions and other built-in objects are shared. A value that cannot be copied, such as a
 * circular structure, is returned as it is, so that its validation reports the error.
 */
export const copyOf = <T>(value: T): T => {
  if (typeof value !== "object" || value === null) return value;
  try {
    return deepCopy(value, 0) as T;
  } catch {
    return value;
  }
};

/** Wraps a function that reads its arguments later, so that it sees them as they were when it was called. */
export const copying =
  <Given extends unknown[], Result>(call: (...given: Given) => Result, copy = copyOf) =>
  (...given: Given): Result =>
    call(...(given.map(copy) as Given));

/** Copies only the top level of an options object. Use it for options that may hold a signal, a stream or a channel. */
export const shallowCopyOf = <T>(options: T): T => (hasMembers(options) ? sameClassAs(options) : options);

const deepCopy = (value: object, depth: number): unknown => {
  if (depth > DEPTH_MAX) throw new RangeError("The value is nested too deeply.");
  let copy: object;
  if (Array.isArray(value)) {
    const elements: unknown[] = [...value];
    for (let at = 0; at < elements.length; at += 1) {
      const element = elements[at];
      if (typeof element === "object" && element !== null) elements[at] = deepCopy(element, depth + 1);
    }
    return elements;
  }
  if (Object.getPrototypeOf(value) === Object.prototype) copy = keepReadings(value, { ...value });
  else if (isDate(value)) return dateAt(value.getTime());
  else if (isBytes(value)) return new Uint8Array(value);
  else if (hasMembers(value)) copy = sameClassAs(value);
  else return value;
  const members = copy as Record<string, unknown>;
  for (const name of Object.keys(members)) {
    const member = members[name];
    if (typeof member === "object" && member !== null) members[name] = deepCopy(member, depth + 1);
  }
  return copy;
};

const isBytes = (value: object): value is Uint8Array =>
  ArrayBuffer.isView(value) && (value as Uint8Array)[Symbol.toStringTag] === "Uint8Array";

/** An instance without public fields is excluded, because its copy would lack the private fields that hold its state. */
const hasMembers = (value: unknown): value is object => {
  if (Object.prototype.toString.call(value) !== "[object Object]") return false;
  const prototype: object | null = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null || Object.keys(value as object).length > 0;
};

/** The copy keeps the prototype, so that it is accepted or rejected exactly like the original. */
const sameClassAs = <T extends object>(value: T): T =>
  Object.setPrototypeOf({ ...value }, Object.getPrototypeOf(value));
