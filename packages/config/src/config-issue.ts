/** Identifies the type of a configuration error. Branch on this code, because messages may change. */
export type ConfigIssueCode =
  /** The text is not valid TOML at this position. */
  | "toml_syntax"
  /** A key or table occurs twice. */
  | "duplicate_key"
  /** The table has no such key. */
  | "unknown_key"
  /** A required key is missing. */
  | "missing_key"
  /** The value has the wrong type, such as a string instead of a boolean. */
  | "wrong_type"
  /** The key does not allow this value. */
  | "invalid_value"
  /** The value is not `host:port`. */
  | "invalid_address"
  /** The value is not `repl://host:port`. */
  | "invalid_origin"
  /** The value is not a number with a unit, such as `"7d"`. */
  | "invalid_duration"
  /** The value is not the base64 of one DER certificate with an Ed25519 key. */
  | "invalid_certificate"
  /** The line `certificate: "MII…"` was pasted with its label. */
  | "certificate_label"
  /** The file has a `[replication]` table with the acknowledgement set to `false`, or still contains `ACK_HERE`. */
  | "replication_not_acknowledged"
  /** A partner has this node's own origin. */
  | "own_origin"
  /** Two partners have the same origin. */
  | "duplicate_origin"
  /** The key applies only to a different type of partner or storage. */
  | "key_of_another_type"
  /** The data API and replication have the same address. */
  | "address_conflict"
  /** The data API listens on a non-loopback address without a TLS certificate. */
  | "tls_required"
  /** The path is too long for a Unix socket. */
  | "path_too_long";

/** An error in the configuration, with its position. User names and passwords in URLs are replaced with asterisks. */
export interface ConfigIssue {
  /** The file name passed to `parseConfig`, or `$CONCORDAT_…` for an environment variable. */
  readonly file: string;
  /** The line number, starting at 1. */
  readonly line: number;
  /** The column, starting at 1. Columns are counted in UTF-16 code units, as in most editors. */
  readonly column: number;
  readonly code: ConfigIssueCode;
  /** Describes the error in one sentence, without its position. */
  readonly message: string;
  /** The first line of the invalid text, truncated with "…" to {@link issueTextMax} UTF-16 code units. */
  readonly text: string;
  /** A suggested replacement, such as the most similar valid key, a valid value or a line to add. */
  readonly suggestion?: string;
  readonly help?: string;
  readonly sourceLine: string;
}

/**
 * The maximum length of `ConfigIssue.text`. This is long enough to identify a certificate, and short enough to fit on a
 * terminal line.
 */
export const issueTextMax = 60;
