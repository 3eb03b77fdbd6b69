import { type ByteWriter, writtenBytes } from "../messagepack/byte-writer.js";
import { itemEnd } from "../messagepack/item-end.js";
import { compareUtf8 } from "../messagepack/utf8.js";
import { WireReader } from "../messagepack/wire-reader.js";
import { PlainRecord } from "./plain-record.js";
import { type RaisedTotal, raisedTotals } from "./raised-totals.js";

/** A record received from a partner, with the mapping for its server table. */
export interface IncomingWrites {
  readonly record: Uint8Array;
  /** Maps an index in the partner's server table to the index in this node's table. */
  readonly indexOf: (index: number) => number;
}

/**
 * Merges `writes` into the entry in `record` without decoding either. This works in the common case, where each write
 * either sets a register to one value and the writer had seen the previous value, or raises a server's existing total
 * in a counter. Otherwise the function returns `undefined`, and the caller must use `mergeEntry`. So it does if
 * the writes only repeat the stored values, which the caller has to notice.
 *
 * Without this fast path, a pull is about a sixth slower.
 *
 * @param record A record with the same UUID. Both records must be validated.
 * @param excepted The attributes for which the fast path must not be used.
 * @param isHarmless Allows the fast path for one write to an excepted attribute, given the old and the new encoded
 * value.
 * @param isHarmlessCounter Allows the fast path for the increments of an excepted attribute.
 *
 * @internal
 */
export const overwrittenRecord = (
  record: Uint8Array,
  writes: IncomingWrites,
  excepted: ReadonlySet<string>,
  isHarmless?: (name: string, before: Uint8Array | undefined, after: Uint8Array) => boolean,
  isHarmlessCounter?: (name: string) => boolean,
): Uint8Array | undefined => {
  const ours = new PlainRecord(record);
  const theirs = new PlainRecord(writes.record);
  if (ours.server !== writes.indexOf(theirs.server) || ours.micros !== theirs.micros) return undefined;
  const mapStart = ours.reader.at + 1;
  const count = ours.attributes();
  const writesCount = theirs.attributes();
  if (count === undefined || !writesCount) return undefined;
  const attributesStart = ours.reader.at;
  const places: (Place | RaisedTotal)[] = [];
  let left = count;
  let added = 0;
  let changesValue = false;
  for (let writesLeft = writesCount; writesLeft > 0; writesLeft -= 1) {
    const start = theirs.reader.at;
    const name = theirs.next()?.text;
    if (name === undefined) {
      const counter = theirs.otherName();
      if (excepted.has(counter) && !isHarmlessCounter?.(counter)) return undefined;
      const passed = seekOther(ours, counter, left);
      const raised = passed && raisedTotals(record, ours.reader.at, writes.record, theirs.reader.at, writes.indexOf);
      if (!raised) return undefined;
      places.push(...raised);
      changesValue = true;
      left -= passed;
      skipState(ours);
      skipState(theirs);
      continue;
    }
    if (!theirs.hasValue) return undefined;
    const valueAt = theirs.reader.at;
    const context = theirs.value();
    const write = {
      server: theirs.server,
      ts: theirs.micros,
      start,
      changeId: theirs.changeIdAt,
      context,
      end: theirs.reader.at,
    };
    let from = ours.reader.at;
    let order = 1;
    let isPlain = false;
    let heldAt = 0;
    let heldEnd = 0;
    while (left > 0) {
      const held = ours.next()?.text;
      isPlain = held !== undefined && ours.hasValue;
      heldAt = ours.reader.at;
      if (held !== undefined) heldEnd = ours.value();
      order = compareUtf8(held ?? ours.other(), name);
      if (order >= 0) break;
      from = ours.reader.at;
      left -= 1;
    }
    if (order === 0 && !(isPlain && isOverwritten(ours, write, writes))) return undefined;
    if (excepted.has(name)) {
      const before = order === 0 ? record.subarray(heldAt, heldEnd) : undefined;
      if (!isHarmless?.(name, before, writes.record.subarray(valueAt, context))) return undefined;
    }
    changesValue ||= order !== 0 || !isSameRange(record, heldAt, heldEnd, writes.record, valueAt, context);
    if (order === 0) left -= 1;
    else {
      ours.back(from);
      added += 1;
    }
    places.push({ from, to: ours.reader.at, write });
  }
  if (!changesValue) return undefined;
  return writtenBytes((writer) => {
    writer.raw(record, 0, mapStart);
    writer.map(count + added);
    let copied = attributesStart;
    for (const place of places) {
      writer.raw(record, copied, place.from);
      if ("write" in place) copyWrite(writer, writes, place.write);
      else writer.raw(writes.record, place.start, place.end);
      copied = place.to;
    }
    writer.raw(record, copied);
  });
};

/**
 * Advances to the state of the attribute `name`, which must not be a plain register. Returns how many attributes that
 * passed, including this one, or 0 if it is not among the next `left` attributes.
 */
const seekOther = (entry: PlainRecord, name: string, left: number): number => {
  for (let passed = 1; passed <= left; passed += 1) {
    if (entry.next() !== undefined) entry.value();
    else if (entry.otherName() === name) return passed;
    else skipState(entry);
  }
  return 0;
};

const isSameRange = (
  one: Uint8Array,
  start: number,
  end: number,
  other: Uint8Array,
  otherStart: number,
  otherEnd: number,
): boolean => {
  if (end - start !== otherEnd - otherStart) return false;
  for (let at = start; at < end; at += 1) if (one[at] !== other[otherStart + at - start]) return false;
  return true;
};

const skipState = ({ reader }: PlainRecord): void => {
  reader.at = itemEnd(reader.bytes, reader.at, reader.end);
};

/** The byte range from `from` to `to` that a write replaces. */
interface Place {
  readonly from: number;
  readonly to: number;
  readonly write: Write;
}

/** A write of one value to a register. `server` is an index in the partner's server table. */
interface Write {
  readonly server: number;
  readonly ts: number;
  /**
   * The offsets of the attribute, its change ID, its context and its end. Without a context, `context` equals `end`.
   */
  readonly start: number;
  readonly changeId: number;
  readonly context: number;
  readonly end: number;
}

/** Returns whether `write` is later than the stored change, and its writer had seen that change. */
const isOverwritten = (stored: PlainRecord, write: Write, { record, indexOf }: IncomingWrites): boolean => {
  if (write.ts <= stored.micros) return false;
  if (indexOf(write.server) === stored.server) return true;
  if (write.context === write.end) return false;
  const reader = new WireReader(record, write.context);
  for (let toCome = reader.array(); toCome > 0; toCome -= 1) {
    reader.array();
    const server = indexOf(reader.integer());
    const known = reader.integer();
    if (server === stored.server) return known >= stored.micros;
  }
  return false;
};

const copyWrite = (writer: ByteWriter, { record, indexOf }: IncomingWrites, write: Write): void => {
  const reader = new WireReader(record, write.changeId);
  let copied = write.start;
  const copyChangeId = (): void => {
    reader.array();
    writer.raw(record, copied, reader.at);
    writer.count(indexOf(reader.integer()));
    copied = reader.at;
    reader.integer();
  };
  copyChangeId();
  if (write.context < write.end) {
    reader.at = write.context;
    for (let toCome = reader.array(); toCome > 0; toCome -= 1) copyChangeId();
  }
  writer.raw(record, copied, write.end);
};
