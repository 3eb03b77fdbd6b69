/**
 * Thrown when a function in this package receives an invalid argument. Errors in a configuration file are returned as
 * issues instead.
 */
export class ConfigError extends Error {
  override readonly name = "ConfigError";

  constructor(
    /**
     * `invalid_option` means that an option passed to `renderConfig` would produce a file that `parseConfig` rejects.
     */
    readonly code: "invalid_option",
    message: string,
  ) {
    super(message);
  }
}
