let lastBytes: Uint8Array = new Uint8Array(0);
let lastView = new DataView(lastBytes.buffer);

/** Returns a `DataView` of `bytes`. The last view is cached, because consecutive entries usually share a buffer. */
export const viewOf = (bytes: Uint8Array): DataView => {
  if (bytes === lastBytes) return lastView;
  lastBytes = bytes;
  lastView = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  return lastView;
};

/** Returns whether two byte ranges are equal, comparing four bytes at a time. `length` must be at least 4. */
export const isSame = (one: DataView, oneAt: number, other: DataView, otherAt: number, length: number): boolean => {
  if (oneAt + length > one.byteLength) return false;
  const last = length - 4;
  for (let at = 0; at < last; at += 4) if (one.getInt32(oneAt + at) !== other.getInt32(otherAt + at)) return false;
  return one.getInt32(oneAt + last) === other.getInt32(otherAt + last);
};
