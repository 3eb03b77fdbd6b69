import { ByteArena } from "@concordat/storage";

/**
 * A range of a buffer in the form that lmdb-js accepts without copying: the whole buffer with `start` and `end`
 * offsets.
 */
export interface ByteSpan extends Uint8Array {
  start: number;
  end: number;
  /** The buffer's memory address, which lmdb-js caches here. */
  address?: number;
}

/** The buffer that lmdb-js reuses for every read. Its `length` is the size of the current value. */
type ReadBuffer = Uint8Array & { readonly isGlobal?: boolean };

const arena = new ByteArena();

/**
 * Passes bytes to and from lmdb-js unchanged. Values are copied into an arena when read. The default, one `Buffer` per
 * value, is three times as expensive, and would also give callers a `slice` method that does not copy.
 */
export const ROW_VALUES = {
  encode: (span: ByteSpan): ByteSpan => span,
  decode: (bytes: ReadBuffer): Uint8Array => {
    const { length } = bytes;
    if (length === 0) return EMPTY;
    if (!bytes.isGlobal) return new Uint8Array(bytes.buffer, bytes.byteOffset, length);
    return isBorrowing ? valueViews.of(bytes, 0, length) : copyOf(bytes, 0, length);
  },
};

let isBorrowing = false;

/**
 * Runs `read`, during which keys and values are views of lmdb-js's buffers instead of copies. Each view is valid
 * only until the next read.
 */
export const borrowing = <T>(read: () => T): T => {
  isBorrowing = true;
  try {
    return read();
  } finally {
    isBorrowing = false;
  }
};

/** Caches a view for each length, because creating a view takes longer than moving a cursor to the next row. */
class BufferViews {
  #source: Uint8Array | undefined;
  #start = 0;
  #views: (Uint8Array | undefined)[] = [];

  of(source: Uint8Array, start: number, length: number): Uint8Array {
    if (source !== this.#source || start !== this.#start) {
      this.#source = source;
      this.#start = start;
      this.#views = new Array(VIEW_BYTES_MAX);
    }
    const view = this.#views[length] ?? new Uint8Array(source.buffer, source.byteOffset + start, length);
    if (length < VIEW_BYTES_MAX) this.#views[length] = view;
    return view;
  }
}

const VIEW_BYTES_MAX = 2_048;
const keyViews = new BufferViews();
const valueViews = new BufferViews();

let lastView: Uint8Array = new Uint8Array(0);

/**
 * Returns a plain view of the memory that starts at `bytes`. lmdb-js changes the `length` of its own buffer for each
 * value, which slows down every access to that buffer.
 */
export const plainBuffer = (bytes: ReadBuffer): Uint8Array => {
  const { buffer, byteOffset } = bytes;
  if (!bytes.isGlobal) return new Uint8Array(buffer, byteOffset, bytes.length);
  if (lastView.buffer !== buffer || lastView.byteOffset !== byteOffset) lastView = new Uint8Array(buffer, byteOffset);
  return lastView;
};

export const ROW_KEYS = {
  writeKey: (key: Uint8Array | ByteSpan, target: Uint8Array, at: number): number => {
    const start = "start" in key ? key.start : 0;
    const end = "end" in key ? key.end : key.length;
    for (let index = start; index < end; index += 1) target[at + index - start] = key[index] as number;
    return at + end - start;
  },
  readKey: (source: Uint8Array, start: number, end: number): Uint8Array =>
    isBorrowing ? keyViews.of(source, start, end - start) : copyOf(source, start, end),
};

const copyOf = (source: Uint8Array, start: number, end: number): Uint8Array => {
  const length = end - start;
  const target = arena.take(length);
  if (length > LOOP_BYTES_MAX) target.set(new Uint8Array(source.buffer, source.byteOffset + start, length));
  else for (let at = 0; at < length; at += 1) target[at] = source[start + at] as number;
  return target;
};

/** An empty value, which most index rows have. */
export const EMPTY = new Uint8Array(0);

/** Up to this length, a loop is faster than creating the view that `set` needs. */
const LOOP_BYTES_MAX = 128;
