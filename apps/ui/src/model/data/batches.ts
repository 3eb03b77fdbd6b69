/** The node accepts at most this many operations in a transaction. */
const OPERATIONS_MAX = 10_000;
/** The node accepts requests of up to 16 MiB, and a character takes up to three bytes. */
const CHARACTERS_MAX = 5_000_000;

/** Splits operations into as few transactions as the node's limits allow. */
export const batchesOf = (operations: readonly object[]): readonly (readonly object[])[] => {
  const batches: object[][] = [];
  let characters = 0;
  for (const operation of operations) {
    const { length } = JSON.stringify(operation);
    const last = batches.at(-1);
    const fits = last !== undefined && last.length < OPERATIONS_MAX && characters + length <= CHARACTERS_MAX;
    if (fits) last.push(operation);
    else batches.push([operation]);
    characters = (fits ? characters : 0) + length;
  }
  return batches;
};
