import { REMOVED } from "@concordat/crdt";
import { writtenBytes } from "../messagepack/byte-writer.js";
import { itemEnd } from "../messagepack/item-end.js";
import type { WireReader } from "../messagepack/wire-reader.js";

/** A change ID whose server is an index into the record's server table. */
export interface IndexedChange {
  readonly server: number;
  readonly micros: number;
}

const NAME = writtenBytes((writer) => writer.text(REMOVED)).slice();
const OPENING = writtenBytes((writer) => {
  writer.raw(NAME);
  writer.map(2);
  writer.text("register");
}).slice();

/**
 * Reads the next attribute of a validated record if it is the removal stamp, and returns the stamp's changes, newest
 * first. Otherwise returns `undefined` without advancing. The stamp holds the same removals twice, as a register and as
 * a hidden note. See packages/crdt/src/README.md.
 */
export const takeRemovalStamp = (reader: WireReader): readonly IndexedChange[] | undefined => {
  const start = reader.at;
  if (!takeBytes(reader, OPENING)) return undefined;
  const registerStart = reader.at;
  const changes: IndexedChange[] = [];
  const hasOnlyRemovals = takeRemovals(reader, changes);
  const registerBytes = reader.at - registerStart;
  if (hasOnlyRemovals && takeBytes(reader, NAME) && reader.repeats(registerStart, registerBytes)) return changes;
  reader.at = start;
  return undefined;
};

/** Adds the changes of a version and its siblings to `changes`. Returns false at the first version that has a value. */
const takeRemovals = (reader: WireReader, changes: IndexedChange[]): boolean => {
  const parts = reader.array();
  reader.array();
  changes.push({ server: reader.integer(), micros: reader.integer() });
  if (parts === 1) return true;
  if (!reader.nil()) return false;
  reader.at = itemEnd(reader.bytes, reader.at, reader.end);
  for (let siblings = parts === 4 ? reader.array() : 0; siblings > 0; siblings -= 1)
    if (!takeRemovals(reader, changes)) return false;
  return true;
};

/** Advances the reader if `expected` comes next, and returns whether it does. */
export const takeBytes = (reader: WireReader, expected: Uint8Array): boolean => {
  const { at, bytes } = reader;
  for (let index = 0; index < expected.length; index += 1) if (bytes[at + index] !== expected[index]) return false;
  reader.at += expected.length;
  return true;
};
