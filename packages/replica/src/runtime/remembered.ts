const NAMES_MAX = 1_000;

/**
 * Memoizes the encoding of names. Every index row contains an attribute name, and a schema has only a few distinct
 * names.
 */
export const remembered = (make: (name: string) => Uint8Array): ((name: string) => Uint8Array) => {
  const known = new Map<string, Uint8Array>();
  return (name) => {
    const found = known.get(name);
    if (found) return found;
    const bytes = make(name);
    if (known.size < NAMES_MAX) known.set(name, bytes);
    return bytes;
  };
};
