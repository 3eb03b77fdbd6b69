/** A warning about a configuration that is valid but is likely to cause problems later. */
export interface ConfigCaution {
  /** The path or the `server.toml` key that the warning is about. */
  readonly about: string;
  /** The warning, including its remedy. */
  readonly message: string;
}
