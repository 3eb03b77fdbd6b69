import { brand } from "@concordat/storage/internal";
import { EXIT_CODE, type ExitCode } from "./exit-code.js";

/** The error codes of the CLI and the daemon. Errors from the libraries and the data API keep their own codes. */
export type CommandErrorCode =
  /** A failure without a more specific code. The message says what happened. */
  | "failed"
  /** An option or argument is invalid for this command. */
  | "usage"
  /** The command needs a daemon, but was given the data directory of an application. */
  | "needs_daemon"
  /** The user pressed Ctrl-C, or the request was aborted. Nothing changed unless the message says so. */
  | "cancelled"
  /** `server.toml` has errors. `details` lists all of them. */
  | "bad_configuration"
  /** `server.toml` does not exist or cannot be read. */
  | "configuration_unreadable"
  /** `init` will not overwrite an existing configuration file. */
  | "config_exists"
  /** The command needs a `[replication]` section, which `server.toml` does not have. */
  | "replication_not_configured"
  /** `server.toml` has no table for the given partner. */
  | "partner_unknown"
  /** No daemon is listening on `adminbindpath`. */
  | "daemon_not_running"
  /** The daemon exited before its response was complete. */
  | "daemon_gone"
  /** Another daemon is already listening on this `adminbindpath`. */
  | "daemon_already_running"
  /** This user does not have permission to use the admin socket. */
  | "denied"
  /** `adminbindpath` points to a file that is not a socket. */
  | "admin_socket_path"
  /** Other users could replace the admin socket, because its directory is world-writable. */
  | "admin_directory_writable"
  /** A listen address is already in use, or does not belong to this machine. */
  | "cannot_listen"
  /** The TLS files in `[api]` or `[sync]` are not a certificate and its matching key. */
  | "api_certificate"
  /** Other users can read a private key. */
  | "key_file_permissions"
  /** The file of certificates that partners have announced cannot be read. */
  | "learned_certificates_unreadable"
  /** The file that lists the cluster's members cannot be read. */
  | "membership_unreadable"
  /** The node is stopped and has no database yet. */
  | "no_database"
  /** A file cannot be read. */
  | "unreadable"
  /** A file cannot be written. */
  | "unwritable"
  /** The file already exists and was not changed. */
  | "file_exists"
  /**
   * An import needs a decision, has an invalid line, or was rejected by the node. The message says whether any entries
   * were imported.
   */
  | "import_stopped"
  /** It is unclear whether a row updates an existing entry or adds a new one. */
  | "other_import"
  /** The file was written by a newer version, and this version cannot read it. */
  | "newer_format"
  /** The filter expression is invalid. */
  | "invalid_filter"
  /** No token has this name. */
  | "token_not_found"
  /** A token with this name already exists. */
  | "token_exists"
  /** The partner rejected the request. The message says why. */
  | "refused"
  /** Entries that exist only on this node would be lost. `--discard-local-changes` allows this. */
  | "would_discard"
  /** The partner's database belongs to a different domain. */
  | "domain_mismatch"
  /** The partner does not support this operation. */
  | "unsupported";

/** The optional properties of a `CommandError`. */
export interface CommandErrorOptions extends ErrorOptions {
  readonly exitCode?: ExitCode;
  /** What the user should do next. Each line is printed separately below the message. */
  readonly remedy?: string | undefined;
  /** A stable code that scripts can branch on with `--json`. */
  readonly code?: CommandErrorCode;
  /** The code of an error that the daemon or a library reported. It takes precedence over `code`. */
  readonly relayedCode?: string;
  /** Additional lines that are printed before the message, such as the errors in a configuration file. */
  readonly details?: readonly string[];
}

/** An expected failure that ends a command with a message, a remedy and an exit code, but without a stack trace. */
export class CommandError extends Error {
  static {
    brand(CommandError, "CommandError");
  }

  override readonly name = "CommandError";
  readonly exitCode: ExitCode;
  readonly code: string;
  readonly remedy: string | undefined;
  readonly details: readonly string[];

  constructor(message: string, options: CommandErrorOptions = {}) {
    super(message, options);
    this.exitCode = options.exitCode ?? EXIT_CODE.failed;
    this.code = options.relayedCode ?? options.code ?? "failed";
    this.remedy = options.remedy;
    this.details = options.details ?? [];
  }
}
