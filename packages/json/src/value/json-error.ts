export type JsonErrorCode =
  /** Not a JSON text (RFC 8259). */
  | "malformed_json"
  /** An integer literal that a JSON number would round. */
  | "unsafe_integer"
  /**
   * JSON, but not to be relied upon (RFC 7493): a repeated or dangerous name, half a character, a number too large, too
   * deep.
   */
  | "ambiguous_json";

export class JsonError extends Error {
  override readonly name = "JsonError";

  constructor(
    readonly code: JsonErrorCode,
    message: string,
    /** In UTF-16 code units from the start of the text. */
    readonly offset: number,
    /** Line and column start at 1. */
    readonly line: number,
    readonly column: number,
    /** The message without the place, for callers that add their own. */
    readonly reason: string = message,
  ) {
    super(message);
  }
}
