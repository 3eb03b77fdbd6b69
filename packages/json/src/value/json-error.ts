export type JsonErrorCode =
  /** The input is not valid JSON (RFC 8259). */
  | "malformed_json"
  /** An integer literal would lose precision as a JavaScript number. */
  | "unsafe_integer"
  /**
   * The input is valid JSON but is not interoperable (RFC 7493). It has a duplicate or dangerous name, an unpaired
   * surrogate, a number that is too large, or nesting that is too deep.
   */
  | "ambiguous_json";

/** The error for invalid or ambiguous JSON, with its position in the input. */
export class JsonError extends Error {
  override readonly name = "JsonError";

  constructor(
    readonly code: JsonErrorCode,
    message: string,
    /** The position of the error, in UTF-16 code units from the start of the input. */
    readonly offset: number,
    /** The line of the error. Lines and columns start at 1. */
    readonly line: number,
    readonly column: number,
    /** The message without the position, for callers that report the position themselves. */
    readonly reason: string = message,
  ) {
    super(message);
  }
}
