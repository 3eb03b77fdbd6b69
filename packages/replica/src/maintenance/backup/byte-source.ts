import { joinedBytes } from "@concordat/protocol";
import { ReplicaError } from "../../api/replica-error.js";

/** Splits a stream of pieces into parts of the requested lengths. */
export class ByteSource {
  readonly #pieces: AsyncIterator<Uint8Array>;
  #held: Uint8Array = new Uint8Array(0);

  /** @throws ReplicaError `invalid_argument` for a path or the bytes themselves. */
  constructor(pieces: AsyncIterable<Uint8Array>) {
    if (typeof Object(pieces)[Symbol.asyncIterator] !== "function")
      throw new ReplicaError(
        "invalid_argument",
        "A backup must be passed as a stream, such as createReadStream(path).",
      );
    this.#pieces = pieces[Symbol.asyncIterator]();
  }

  /** The next `length` bytes, or fewer at the end. The caller must not change them. */
  async take(length: number): Promise<Uint8Array> {
    const parts = [this.#held];
    for (let bytes = this.#held.length; bytes < length; ) {
      const next = await this.#pieces.next();
      if (next.done) break;
      parts.push(next.value);
      bytes += next.value.length;
    }
    const all = parts.length === 1 ? this.#held : joinedBytes(parts);
    this.#held = all.subarray(length);
    return all.subarray(0, length);
  }

  async end(): Promise<void> {
    await this.#pieces.return?.();
  }
}
