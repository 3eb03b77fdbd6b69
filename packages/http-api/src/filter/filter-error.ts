/** A syntax error in a filter. The message says where it is and what was expected. */
export class FilterError extends Error {
  override readonly name = "FilterError";

  constructor(
    message: string,
    /** The 1-based position of the first invalid character, in UTF-16 code units. */
    readonly position: number,
  ) {
    super(`${message} (at character ${position})`);
  }
}
