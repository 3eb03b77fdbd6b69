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
      blocks.push(new PackedBlock(narrowed(text), elementBytes(uuids)));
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

  /**
   * Returns the blocks that replace this block, or the block itself if the changes make no difference.
   *
   * @param changed sorted lines. A line without a text removes its entry.
   */
  with(changed: readonly ChangedLine[]): readonly PackedBlock[] {
    const uuids = elementKey(this.uuids);
    const uuidOf = (line: number): string => uuids.slice(line * UUID_BYTES, (line + 1) * UUID_BYTES);
    const [ownUuids, texts]: [string[], string[]] = [[], []];
    let [line, offset, isDifferent] = [0, 0, false];
    for (const [uuid, text] of changed) {
      const [fromLine, fromOffset] = [line, offset];
      for (; line < this.count && uuidOf(line) < uuid; line += 1) offset = this.text.indexOf("\n", offset) + 1;
      ownUuids.push(uuids.slice(fromLine * UUID_BYTES, line * UUID_BYTES), text === undefined ? "" : uuid);
      texts.push(this.text.slice(fromOffset, offset), text === undefined ? "" : narrowed(`${text}\n`));
      const end = uuidOf(line) === uuid ? this.text.indexOf("\n", offset) : undefined;
      isDifferent ||= text !== (end === undefined ? end : this.text.slice(offset, end));
      if (end !== undefined) [line, offset] = [line + 1, end + 1];
    }
    if (!isDifferent) return [this];
    const next = new PackedBlock(
      [...texts, this.text.slice(offset)].join(""),
      elementBytes([...ownUuids, uuids.slice(line * UUID_BYTES)].join("")),
    );
    if (next.count > 0 && next.uuids.length + next.text.length < 2 * BLOCK_LENGTH) return [next];
    return PackedBlock.pack(next.text.split("\n", next.count).map((text, at) => [next.keyAt(at), text]));
  }
}

/** Returns a flat copy of a string with the narrowest characters. Folding can leave a string with two bytes for each. */
const narrowed = (text: string): string => DECODER.decode(ENCODER.encode(text));

type ChangedLine = readonly [uuid: string, text: string | undefined];

/** The new line of each changed entry, or `undefined` if the entry has none. */
export type ChangedLines = ReadonlyMap<string, string | undefined>;

/** Returns the blocks after some changes. The blocks that stay the same are shared. */
export const withChangedLines = (blocks: readonly PackedBlock[], changes: ChangedLines): readonly PackedBlock[] => {
  const uuids = [...changes.keys()].sort();
  const linesBetween = (from: number, to: number): ChangedLine[] =>
    uuids.slice(from, to).map((uuid) => [uuid, changes.get(uuid)]);
  if (blocks.length === 0)
    return PackedBlock.pack(linesBetween(0, uuids.length).filter((line): line is IndexedLine => line[1] !== undefined));
  let from = 0;
  return blocks.flatMap((block, at) => {
    const bound = from < uuids.length ? blocks[at + 1]?.keyAt(0) : undefined;
    const to = bound === undefined ? uuids.length : firstIndex(uuids, (uuid) => uuid < bound);
    const changed = linesBetween(from, to);
    from = to;
    return changed.length > 0 ? block.with(changed) : block;
  });
};
