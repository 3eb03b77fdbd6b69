import { PackedRecords } from "@concordat/protocol";
import type { ChunkLimits } from "../session/chunk-limits.js";

/** Accumulates the records for one chunk. */
export class FillingChunk {
  #records: Uint8Array[] = [];
  #bytes = 0;
  #storedBytes = 0;
  #passed = 0;

  constructor(
    private readonly limits: ChunkLimits,
    private readonly rowsSilentMax: number,
  ) {}

  /** Counts a scanned row, and adds its record if there is one. `stored` is the row that the record came from. */
  add(record: Uint8Array | undefined, stored: Uint8Array | undefined): void {
    this.#passed += 1;
    if (record === undefined) return;
    this.#records.push(record);
    this.#bytes += record.length;
    this.#storedBytes += stored?.length ?? 0;
  }

  /** Returns whether `record` fits into the chunk. An empty chunk accepts any record. */
  hasSpaceFor(record: Uint8Array, bytesMax: number): boolean {
    return this.#bytes === 0 || this.#bytes + record.length <= bytesMax;
  }

  get isDue(): boolean {
    const { entriesMax, bytesMax } = this.limits;
    return this.#storedBytes >= bytesMax || this.#records.length >= entriesMax || this.#passed >= this.rowsSilentMax;
  }

  take(): PackedRecords {
    const records = PackedRecords.of(this.#records);
    this.#records = [];
    [this.#bytes, this.#storedBytes, this.#passed] = [0, 0, 0];
    return records;
  }
}
