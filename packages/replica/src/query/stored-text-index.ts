import { encodeText, joinedBytes } from "@concordat/protocol";
import { type Operation, prefixRange, type Snapshot, type Store } from "@concordat/storage";
import type { Locked } from "../database/background-job.js";
import { TEXT_BLOCKS, TEXT_HEADERS } from "../database/key-space.js";
import { pagesIn, pagesOf, visitKeys, withSnapshot } from "../database/snapshot-reads.js";
import { sha256Of } from "../runtime/hashes.js";
import { hexadecimal, hexadecimalBytes } from "../runtime/hexadecimal.js";
import { PackedBlock } from "./packed-block.js";

/** The row that describes a stored text index. It contains no text. */
export interface TextHeader {
  /** The name of the kind, or an empty string for the index of all entries. */
  readonly name: string;
  /** A hash of everything that the lines depend on, other than the entries. */
  readonly layout: string;
  /** The index has the entries as of this commit, whose name is in hexadecimal. */
  readonly sequence: number;
  readonly commit: string;
  readonly searchedMicros: number;
  /** The IDs of the blocks, in order. */
  readonly blocks: readonly string[];
}

/** The number of blocks in one commit. Other writes wait for at most one such commit. */
const BLOCKS_PER_COMMIT = 64;

/** The rows of one text index. The header is written after its new blocks, so an interrupted write does no harm. */
export class StoredTextIndex {
  readonly #headerKey: Uint8Array;
  readonly #blocksPrefix: Uint8Array;

  constructor(name: string) {
    const hash = sha256Of(encodeText(name)).subarray(0, 16);
    this.#headerKey = joinedBytes([TEXT_HEADERS.from, hash]);
    this.#blocksPrefix = joinedBytes([TEXT_BLOCKS.from, hash]);
  }

  static async headersIn(store: Store): Promise<TextHeader[]> {
    const headers: TextHeader[] = [];
    for await (const rows of pagesIn(store, TEXT_HEADERS))
      headers.push(...rows.map(({ value }) => decodeHeader(value)));
    return headers;
  }

  async readHeader(snapshot: Snapshot): Promise<TextHeader | undefined> {
    const [row] = await snapshot.getMany([this.#headerKey]);
    return row && decodeHeader(row);
  }

  /** Returns `undefined` if a block is missing, as it is after a restore, a compaction or a repair. */
  async readBlocks(snapshot: Snapshot, header: TextHeader): Promise<PackedBlock[] | undefined> {
    const blocksById = new Map<string, PackedBlock>();
    for await (const rows of pagesOf(snapshot, prefixRange(this.#blocksPrefix)))
      for (const { key, value } of rows) blocksById.set(this.#idIn(key), PackedBlock.decode(value, this.#idIn(key)));
    const blocks = header.blocks.flatMap((id) => blocksById.get(id) ?? []);
    return blocks.length === header.blocks.length ? blocks : undefined;
  }

  /**
   * Stores a version of the index, or removes the index if there is no header.
   *
   * @returns false if `locked` has declined a commit.
   */
  async write(
    store: Store,
    locked: Locked,
    header: Omit<TextHeader, "blocks"> | undefined,
    blocks: readonly PackedBlock[] = [],
  ): Promise<boolean> {
    const commit = async (operations: readonly Operation[]): Promise<boolean> =>
      (await locked(async (current) => current.store === store && store.commit({ operations }).then(() => true))) ===
      true;
    const unused = new Set<string>();
    await withSnapshot(store, (snapshot) =>
      visitKeys(snapshot, prefixRange(this.#blocksPrefix), (key) => unused.add(this.#idIn(key)) && true),
    );
    for (let [at, added]: [number, Operation[]] = [0, []]; at < blocks.length; at += 1) {
      const block = blocks[at] as PackedBlock;
      if (!unused.delete(block.id)) added.push({ key: this.#keyOf(block.id), value: block.encode() });
      if (added.length < (at + 1 < blocks.length ? BLOCKS_PER_COMMIT : 1)) continue;
      if (!(await commit(added))) return false;
      added = [];
    }
    const value = header && encodeText(JSON.stringify({ ...header, blocks: blocks.map(({ id }) => id) }));
    return commit([
      { key: this.#headerKey, value },
      ...[...unused].map((id) => ({ key: this.#keyOf(id), value: undefined })),
    ]);
  }

  #keyOf(id: string): Uint8Array {
    return joinedBytes([this.#blocksPrefix, hexadecimalBytes(id)]);
  }

  #idIn(key: Uint8Array): string {
    return hexadecimal(key.subarray(this.#blocksPrefix.length));
  }
}

const decodeHeader = (row: Uint8Array): TextHeader => JSON.parse(new TextDecoder().decode(row));
