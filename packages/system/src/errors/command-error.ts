import { EXIT_CODE, type ExitCode } from "./exit-code.js";

/**
 * What the command line and the daemon's own composition refuse; what libraries and the data API refuse keeps their
 * codes.
 */
export type CommandErrorCode =
  /** Another failure. The message says what happened. */
  | "failed"
  /** The command does not take such an option or argument. */
  | "usage"
  /** Ctrl-C was pressed, or the request ended. Nothing changed, or the message says what did. */
  | "cancelled"
  /** `server.toml` has errors. `details` lists all of them. */
  | "bad_configuration"
  /** `server.toml` does not exist, or cannot be read. */
  | "configuration_unreadable"
  /** `init` does not overwrite the existing configuration. */
  | "config_exists"
  /** The command needs `[replication]`, which `server.toml` does not have. */
  | "replication_not_configured"
  /** `server.toml` has no table for the named partner. */
  | "partner_unknown"
  /** No daemon answers at `adminbindpath`. */
  | "daemon_not_running"
  /** The daemon ended before its answer was complete. */
  | "daemon_gone"
  /** Another daemon serves this `adminbindpath`. */
  | "daemon_already_running"
  /** This user may not use the admin socket. */
  | "denied"
  /** `adminbindpath` names a file that is not a socket. */
  | "admin_socket_path"
  /** Other users could replace the admin socket. */
  | "admin_directory_writable"
  /** An address to listen on is taken, or this machine does not have it. */
  | "cannot_listen"
  /** The files of `[api]` are not a certificate and its key. */
  | "api_certificate"
  /** Other users may read a private key. */
  | "key_file_permissions"
  /** The file with the certificates that partners have announced cannot be read. */
  | "learned_certificates_unreadable"
  /** The file with the members of the topology cannot be read. */
  | "membership_unreadable"
  /** The node is stopped, and has no database yet. */
  | "no_database"
  /** A file cannot be read. */
  | "unreadable"
  /** A file cannot be written. */
  | "unwritable"
  /** The file exists already, and was not changed. */
  | "file_exists"
  /** An import stopped at a line, or because of the node's answer. Acknowledged entries stay. */
  | "import_stopped"
  /** A row may be an entry that has changed, or a new one. */
  | "other_import"
  /** The progress record beside the file cannot be read. */
  | "journal_damaged"
  /** A newer version has written the file, and this version cannot read it. */
  | "newer_format"
  /** The filter has an error. */
  | "invalid_filter"
  /** No token has this name. */
  | "token_not_found"
  /** A token with this name exists already. */
  | "token_exists"
  /** The partner refused the request. The message says why. */
  | "refused"
  /** Entries that only this node has would be lost. `--discard-local-changes` allows that. */
  | "would_discard"
  /** The partner has a database of another domain. */
  | "domain_mismatch"
  /** The partner's version does not support this. */
  | "unsupported";

export interface CommandErrorOptions extends ErrorOptions {
  readonly exitCode?: ExitCode;
  /** What to do: a sentence or a command. */
  readonly remedy?: string | undefined;
  /** Stable. Scripts branch on it with `--json`. */
  readonly code?: CommandErrorCode;
  /** The code of an error that the daemon or a library reported; replaces `code`. */
  readonly relayedCode?: string;
  /** Further errors, one a line, such as the issues of a configuration file. */
  readonly details?: readonly string[];
}

/** Ends a command with one plain sentence, its remedy and an exit code. */
export class CommandError extends Error {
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
