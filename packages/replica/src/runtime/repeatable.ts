/** Every copy of this package gets the same symbol, because the React hooks can be in another bundle than the client. */
const OWN_ITERATOR = Symbol.for("concordat.ownIterator");

/** Returns the generator that `start` creates, and lets `takeIterator` start another generator for each further reader. */
export const repeatable = <T>(start: () => AsyncGenerator<T>): AsyncGenerator<T> => {
  const first = start();
  const unread = [first];
  return Object.defineProperty(first, OWN_ITERATOR, { value: () => unread.pop() ?? start() });
};

/** Returns an iterator over `results`. If `results` is `repeatable`, no other caller gets the same iterator. */
export const takeIterator = <T>(
  results: AsyncIterable<T> & { readonly [OWN_ITERATOR]?: () => AsyncIterator<T> },
): AsyncIterator<T> => results[OWN_ITERATOR]?.() ?? results[Symbol.asyncIterator]();
