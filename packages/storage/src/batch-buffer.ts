import type { Batch, Operation } from "./store.js";

/** The number of offsets that `BatchBuffer.bounds` holds for each operation. */
export const BOUNDS_PER_OPERATION = 3;
/** A sentinel that is stored in place of a value's end offset to indicate that the key is deleted. */
export const DELETION = -1;

const BYTES_MIN = 1024;
const OPERATIONS_MIN = 16;

/** Larger buffers are released instead of reused, because most commits are smaller than this. */
const BYTES_KEPT_MAX = 4 << 20;

/**
 * A batch stored in one reusable buffer, so that no object is allocated per row. A store may use the buffer without
 * copying it, so do not modify it until the commit has resolved or rejected.
 */
export class BatchBuffer implements Batch {
  #bytes = new Uint8Array(BYTES_MIN);
  #bounds = new Float64Array(OPERATIONS_MIN * BOUNDS_PER_OPERATION);
  #end = 0;
  #bound = 0;

  /** The concatenated keys and values. */
  get bytes(): Uint8Array {
    return this.#bytes.subarray(0, this.#end);
  }

  /**
   * Three offsets per operation: the start of its key, the start of its value, and the end of its value or `DELETION`.
   */
  get bounds(): Float64Array {
    return this.#bounds.subarray(0, this.#bound);
  }

  /** The operations as views of the buffer. They are created on each access. */
  get operations(): Operation[] {
    return operationsOf(this);
  }

  get isEmpty(): boolean {
    return this.#bound === 0;
  }

  /** Adds a put operation, and copies its arguments. If `more` is given, it is appended to `value`. */
  put(key: Uint8Array, value: Uint8Array, more?: Uint8Array): void {
    const start = this.#reserve(key.length, value.length + (more?.length ?? 0));
    const valueStart = start + key.length;
    this.#bytes.set(key, start);
    if (value.length > 0) this.#bytes.set(value, valueStart);
    if (more) this.#bytes.set(more, valueStart + value.length);
    this.#bounds[this.#bound - 1] = this.#end;
  }

  /**
   * Copies a row whose key begins at offset `start` in `bytes`, and whose value lies between `valueStart` and `end`.
   */
  putSpan(bytes: Uint8Array, start: number, valueStart: number, end: number): void {
    const at = this.#reserve(valueStart - start, end - valueStart);
    copy(bytes, start, end, this.#bytes, at);
    this.#bounds[this.#bound - 1] = this.#end;
  }

  delete(key: Uint8Array): void {
    const start = this.#reserve(key.length, 0);
    this.#bytes.set(key, start);
    this.#bounds[this.#bound - 1] = DELETION;
  }

  add(operations: readonly Operation[]): void {
    for (const { key, value } of operations) {
      if (value) this.put(key, value);
      else this.delete(key);
    }
  }

  /** Removes all operations, so that the buffer can be reused for the next batch. */
  clear(): void {
    if (this.#bytes.length + this.#bounds.byteLength > BYTES_KEPT_MAX) {
      this.#bytes = new Uint8Array(BYTES_MIN);
      this.#bounds = new Float64Array(OPERATIONS_MIN * BOUNDS_PER_OPERATION);
    }
    this.#end = 0;
    this.#bound = 0;
  }

  /** Reserves space for an operation, and returns the offset of its key. */
  #reserve(keyBytes: number, valueBytes: number): number {
    const start = this.#end;
    this.#end = start + keyBytes + valueBytes;
    if (this.#end > this.#bytes.length) this.#bytes = grown(this.#bytes, new Uint8Array(Math.ceil(1.5 * this.#end)));
    if (this.#bound === this.#bounds.length) this.#bounds = grown(this.#bounds, new Float64Array(2 * this.#bound));
    this.#bounds[this.#bound] = start;
    this.#bounds[this.#bound + 1] = start + keyBytes;
    this.#bound += BOUNDS_PER_OPERATION;
    return start;
  }
}

/** Up to this many bytes, a loop is faster than creating a view. */
const LOOPED_BYTES_MAX = 64;

const copy = (source: Uint8Array, start: number, end: number, target: Uint8Array, at: number): void => {
  if (end - start > LOOPED_BYTES_MAX) target.set(source.subarray(start, end), at);
  else for (let index = start; index < end; index += 1) target[at + index - start] = source[index] as number;
};

const grown = <T extends Uint8Array | Float64Array>(full: T, larger: T): T => {
  larger.set(full);
  return larger;
};

/**
 * Returns the operations as views of `bytes`. The value of each deletion is set to `deleted`, which defaults to
 * `undefined`.
 */
export const operationsOf = (
  { bytes, bounds }: Pick<BatchBuffer, "bytes" | "bounds">,
  deleted?: Uint8Array,
): Operation[] => {
  const operations: Operation[] = [];
  for (let at = 0; at < bounds.length; at += BOUNDS_PER_OPERATION) {
    const keyEnd = bounds[at + 1] as number;
    const valueEnd = bounds[at + 2] as number;
    operations.push({
      key: bytes.subarray(bounds[at], keyEnd),
      value: valueEnd === DELETION ? deleted : bytes.subarray(keyEnd, valueEnd),
    });
  }
  return operations;
};
