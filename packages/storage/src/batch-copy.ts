import type { Batch, Operation } from "./store.js";

/** Copies a batch, so that the caller of `commit` can reuse its buffers immediately. */
export const copyBatch = (batch: Batch): Batch => ({ operations: batch.operations.map(copyOperation) });

const copyOperation = ({ key, value }: Operation): Operation => ({
  key: new Uint8Array(key),
  value: value && new Uint8Array(value),
});
