const ONE_BUFFER = new Uint8Array(4_096);

/**
 * Returns a buffer that starts with `row` and is valid until the next call. Copying a short row is faster than creating
 * the `DataView` that a reader needs for each new buffer.
 */
export const inOneBuffer = (row: Uint8Array): Uint8Array => {
  if (row.length > ONE_BUFFER.length) return row;
  ONE_BUFFER.set(row);
  return ONE_BUFFER;
};
