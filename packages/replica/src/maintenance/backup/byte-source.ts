import { joinedBytes } from "@concordat/protocol";
import { ReplicaError } from "../../api/replica-error.js";

/** Reads a requested number of bytes at a time from a stream, regardless of how the stream is chunked. */
export class ByteSource {
  readonly #pieces: AsyncIterator<Uint8Array>;
  #held: Uint8Array = new Uint8Array(0);

  /** @throws ReplicaError `invalid_argument` if `pieces` is not a stream, for example if it is a path or a buffer. */
  constructor(pieces: AsyncIterable<Uint8Array>) {
    if (typeof Object(pieces)[Symbol.asyncIterator] !== "function")
      throw new ReplicaError(
        "invalid_argument",
        "A backup must be passed as a stream, such as createReadStream(path).",
      );
    this.#pieces = pieces[Symbol.asyncIterator]();
  }

  /** Returns the next `length` bytes, or fewer at the end of the stream. The caller must not modify them. */
  async take(length: number): Promise<Uint8Array> {
    const parts = [this.#held];
    for (let bytes = this.#held.length; bytes < length;) {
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
