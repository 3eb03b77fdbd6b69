/** Thrown when a function of this package gets an invalid argument. Errors in a file are returned as issues instead. */
export class ConfigError extends Error {
  override readonly name = "ConfigError";

  constructor(
    /** `invalid_option` means that an option of `renderConfig` would produce a file that `parseConfig` rejects. */
    readonly code: "invalid_option",
    message: string,
  ) {
    super(message);
  }
}
