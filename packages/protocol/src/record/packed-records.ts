import { joinedBytes } from "../messagepack/joined-bytes.js";

/**
 * Entry records packed into one buffer, so that they can be sent, hashed and validated without an object per record.
 */
export class PackedRecords implements Iterable<Uint8Array> {
  /**
   * @param bytes The concatenated records.
   * @param ends The offset in `bytes` at which each record ends.
   */
  constructor(
    readonly bytes: Uint8Array,
    readonly ends: Uint32Array,
  ) {}

  static of(records: readonly Uint8Array[]): PackedRecords {
    let end = 0;
    const ends = Uint32Array.from(records, ({ length }) => {
      end += length;
      return end;
    });
    return new PackedRecords(joinedBytes(records), ends);
  }

  get length(): number {
    return this.ends.length;
  }

  /** Returns the offset at which record `index` starts. For `length`, it returns the end of the last record. */
  startOf(index: number): number {
    return index === 0 ? 0 : (this.ends[index - 1] as number);
  }

  at(index: number): Uint8Array {
    return this.bytes.subarray(this.startOf(index), this.ends[index]);
  }

  /** Returns the records from `first` up to, but not including, `end`. The result shares this buffer. */
  slice(first: number, end: number): PackedRecords {
    const start = this.startOf(first);
    const ends = this.ends.slice(first, end).map((at) => at - start);
    return new PackedRecords(this.bytes.subarray(start, start + (ends.at(-1) ?? 0)), ends);
  }

  *[Symbol.iterator](): Generator<Uint8Array, void> {
    for (let index = 0; index < this.length; index += 1) yield this.at(index);
  }
}
