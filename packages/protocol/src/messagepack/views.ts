let lastBytes: Uint8Array = new Uint8Array(0);
let lastView: DataView = new DataView(lastBytes.buffer);
let otherBytes = lastBytes;
let otherView = lastView;

/**
 * Returns a `DataView` of `bytes`. The last two views are cached, because consecutive entries usually share a buffer,
 * and a merge alternates between two records.
 */
export const viewOf = (bytes: Uint8Array): DataView => (bytes === lastBytes ? lastView : switchView(bytes));

const switchView = (bytes: Uint8Array): DataView => {
  const view = bytes === otherBytes ? otherView : new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  otherBytes = lastBytes;
  otherView = lastView;
  lastBytes = bytes;
  lastView = view;
  return view;
};

/**
 * Returns whether two byte ranges are equal, comparing four bytes at a time. Both ranges must exist, and `length` must
 * be at least 4.
 */
export const isSame = (one: DataView, oneAt: number, other: DataView, otherAt: number, length: number): boolean => {
  const last = length - 4;
  for (let at = 0; at < last; at += 4)
    if (one.getInt32(oneAt + at, true) !== other.getInt32(otherAt + at, true)) return false;
  return one.getInt32(oneAt + last, true) === other.getInt32(otherAt + last, true);
};
