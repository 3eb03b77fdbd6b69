/**
 * Returns whether a value is an error from any realm. Jest runs tests with their own `Error` class, so the errors of
 * Node.js are not `instanceof Error` there.
 */
export const isError = (value: unknown): value is Error =>
  value instanceof Error || Object.prototype.toString.call(value) === "[object Error]";

/** Returns the `code` property of a library error or an operating system error. */
export const codeOf = (error: unknown): string | undefined =>
  isError(error) && "code" in error && typeof error.code === "string" ? error.code : undefined;
