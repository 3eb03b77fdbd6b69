import { type Uuid, uuidFromBytes, writeUuid } from "@concordat/crdt";
import { printOf } from "./print.js";

/** A record has the uuid, a print of its text, and where the record before it in its chain ends. */
const [PRINT_AT, BEFORE_AT, RECORD_BYTES] = [16, 20, 24];

/** Enough to see that several have a text, even beside those of other texts with its print. */
const FOUND_MAX = 8;

/** A hash table from texts to uuids, in 28 bytes for each. A `Map` would hold two strings and an array. */
export class UuidsByText {
  /** Where the last record of each chain ends. */
  readonly #chains: Uint32Array;
  #records: Buffer;
  #end = 0;

  constructor(expectedCount: number) {
    this.#chains = new Uint32Array(expectedCount + 1);
    this.#records = Buffer.alloc((expectedCount + 1) * RECORD_BYTES);
  }

  add(text: string, uuid: Uuid): void {
    const [at, print] = [this.#end, Number.parseInt(printOf(text), 36)];
    if (at === this.#records.length) this.#records = Buffer.concat([this.#records], 2 * at);
    writeUuid(uuid, this.#records, at);
    this.#records.writeUInt32LE(print, at + PRINT_AT);
    this.#records.writeUInt32LE(this.#chains[print % this.#chains.length] ?? 0, at + BEFORE_AT);
    this.#end += RECORD_BYTES;
    this.#chains[print % this.#chains.length] = this.#end;
  }

  /** Some that were added with `text`, and rarely one of another text. */
  get(text: string): readonly Uuid[] {
    const [found, print]: [Uuid[], number] = [[], Number.parseInt(printOf(text), 36)];
    for (let end = this.#chains[print % this.#chains.length] ?? 0; end > 0 && found.length < FOUND_MAX; ) {
      const at = end - RECORD_BYTES;
      if (this.#records.readUInt32LE(at + PRINT_AT) === print) found.push(uuidFromBytes(this.#records, at));
      end = this.#records.readUInt32LE(at + BEFORE_AT);
    }
    return found;
  }
}
