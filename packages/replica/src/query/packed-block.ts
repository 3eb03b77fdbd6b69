import { elementBytes, elementKey, UUID_BYTES, type Uuid, uuidFromBytes } from "@concordat/crdt";
import { joinedBytes } from "@concordat/protocol";
import { NUMBER_BYTES, numberBytes, readNumber } from "../database/key-space.js";
import { firstIndex } from "../runtime/first-index.js";
import { sha256Text } from "../runtime/hashes.js";
import type { TextBlock } from "./text-block.js";

/** An entry's line in a text index. The UUID is a result of `elementKey`. */
export type IndexedLine = readonly [uuid: string, text: string];

/** Each changed entry rewrites one block, whereas each block costs a row, and a call in every search. */
const BLOCK_LENGTH = 16_384;

const ENCODER = new TextEncoder();
const DECODER = new TextDecoder();

/** An immutable block of a node's text index. */
export class PackedBlock implements TextBlock {
  /** The memory that the block takes. V8 keeps two bytes for each character if any character needs them. */
  readonly bytes: number;
  #id: string | undefined;

  private constructor(
    readonly text: string,
    private readonly uuids: Uint8Array,
    id?: string,
  ) {
    this.bytes = uuids.length + text.length * (/[^\0-\xff]/.test(text) ? 2 : 1);
    this.#id = id;
  }

  /** Packs sorted lines into blocks of equal length. */
  static pack(lines: readonly IndexedLine[]): PackedBlock[] {
    const total = lines.reduce((sum, [, text]) => sum + UUID_BYTES + text.length, 0);
    const lengthMax = total / Math.ceil(total / BLOCK_LENGTH);
    const blocks: PackedBlock[] = [];
    for (let at = 0; at < lines.length;) {
      let [uuids, text] = ["", ""];
      for (; at < lines.length && uuids.length + text.length < lengthMax; at += 1) {
        const line = lines[at] as IndexedLine;
        uuids += line[0];
        text += `${line[1]}\n`;
      }
      // Decoding gives a flat string with the narrowest characters.
      blocks.push(new PackedBlock(DECODER.decode(ENCODER.encode(text)), elementBytes(uuids)));
    }
    return blocks;
  }

  static decode(row: Uint8Array, id: string): PackedBlock {
    const end = NUMBER_BYTES + readNumber(row, 0);
    return new PackedBlock(DECODER.decode(row.subarray(end)), new Uint8Array(row.subarray(NUMBER_BYTES, end)), id);
  }

  /** A hash of the content, under which the block is stored. A stored block can therefore never be outdated. */
  get id(): string {
    this.#id ??= sha256Text(this.encode()).slice(0, 32);
    return this.#id;
  }

  get count(): number {
    return this.uuids.length / UUID_BYTES;
  }

  encode(): Uint8Array {
    return joinedBytes([numberBytes(this.uuids.length), this.uuids, ENCODER.encode(this.text)]);
  }

  uuidAt(line: number): Uuid {
    return uuidFromBytes<Uuid>(this.uuids, line * UUID_BYTES);
  }

  /** Returns the UUID of a line as a result of `elementKey`. */
  keyAt(line: number): string {
    return elementKey(this.uuids.subarray(line * UUID_BYTES, (line + 1) * UUID_BYTES));
  }

  lines(): IndexedLine[] {
    const uuids = elementKey(this.uuids);
    return this.text
      .split("\n", this.count)
      .map((text, at) => [uuids.slice(at * UUID_BYTES, (at + 1) * UUID_BYTES), text]);
  }
}

/** The new line of each changed entry, or `undefined` if the entry has none. */
export type ChangedLines = ReadonlyMap<string, string | undefined>;

/** Returns the blocks after some changes. The blocks that stay the same are shared. */
export const withChangedLines = (blocks: readonly PackedBlock[], changes: ChangedLines): readonly PackedBlock[] => {
  const uuids = [...changes.keys()].sort();
  if (blocks.length === 0) return PackedBlock.pack(mergedLines([], uuids, changes) ?? []);
  const next: PackedBlock[] = [];
  let from = 0;
  for (const [at, block] of blocks.entries()) {
    const bound = from < uuids.length ? blocks[at + 1]?.keyAt(0) : undefined;
    const to = bound === undefined ? uuids.length : firstIndex(uuids, (uuid) => uuid < bound);
    const lines = to > from ? mergedLines(block.lines(), uuids.slice(from, to), changes) : undefined;
    next.push(...(lines ? PackedBlock.pack(lines) : [block]));
    from = to;
  }
  return next;
};

/** Returns `undefined` if the changes make no difference. */
const mergedLines = (
  lines: readonly IndexedLine[],
  changed: readonly string[],
  changes: ChangedLines,
): IndexedLine[] | undefined => {
  const merged: IndexedLine[] = [];
  let [at, isDifferent] = [0, false];
  for (const uuid of changed) {
    for (; at < lines.length && (lines[at] as IndexedLine)[0] < uuid; at += 1) merged.push(lines[at] as IndexedLine);
    const [former, text] = [lines[at]?.[0] === uuid ? lines[at++]?.[1] : undefined, changes.get(uuid)];
    if (text !== undefined) merged.push([uuid, text]);
    isDifferent ||= text !== former;
  }
  return isDifferent ? merged.concat(lines.slice(at)) : undefined;
};
