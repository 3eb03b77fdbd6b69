import { isError } from "@concordat/storage/internal";

/**
 * Returns whether `error` or one of its causes means that the process has run out of memory or stack space. Such an
 * error says nothing about the bytes that were being decoded.
 */
export const isProcessFault = (error: unknown): boolean => {
  if (!isError(error)) return false;
  const isExhausted = error instanceof RangeError && /allocation failed|Maximum call stack size/.test(error.message);
  return isExhausted || Object(error).code === "ERR_MEMORY_ALLOCATION_FAILED" || isProcessFault(error.cause);
};
