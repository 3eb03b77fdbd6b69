/**
 * The value of an attribute. It can be any JSON value except null, a byte array, or a 64-bit integer. Numbers must be
 * finite. An attribute without a value is absent.
 */
export type Value =
  string | number | bigint | boolean | Uint8Array | readonly Value[] | { readonly [key: string]: Value };

/**
 * A canonically encoded value. Merging only compares values for equality, so a replica can relay them without decoding.
 */
export type ValueBytes = Uint8Array;

/**
 * Returns whether two byte arrays have the same content.
 *
 * @internal
 */
export const sameBytes = (left: Uint8Array, right: Uint8Array): boolean => {
  if (left.length !== right.length) return false;
  for (let index = 0; index < left.length; index += 1) if (left[index] !== right[index]) return false;
  return true;
};
