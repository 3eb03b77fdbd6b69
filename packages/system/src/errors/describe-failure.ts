import { codeOf, isError } from "@concordat/storage/internal";
import { CommandError } from "./command-error.js";
import { EXIT_CODE, type ExitCode } from "./exit-code.js";
import { systemFailure } from "./system-reason.js";

/** An error as the CLI prints it. */
export interface Failure {
  readonly exitCode: ExitCode;
  readonly code: string;
  readonly message: string;
  readonly remedy: string | undefined;
  readonly details: readonly string[];
}

/**
 * Converts any error to a `Failure`. An operating system error gets a readable message, and other errors with a code
 * keep their original message. Errors without a code are marked as unexpected.
 */
export const describeFailure = (error: unknown): Failure => {
  if (error instanceof CommandError) return error;
  const code = codeOf(error);
  const message = systemFailure(error) ?? (isError(error) ? error.message : String(error));
  if (code === undefined) return failure(EXIT_CODE.failed, "unexpected", `Unexpected error: ${message}`);
  if (code === "EACCES" || code === "EPERM") return failure(EXIT_CODE.denied, code, message, DENIED_REMEDY);
  if (code === "key_file_permissions") return failure(EXIT_CODE.denied, code, message);
  return failure(EXIT_CODE.failed, code, message);
};

export { codeOf };

const DENIED_REMEDY = "Run the command as the user that owns the node's files.";

const failure = (exitCode: ExitCode, code: string, message: string, remedy?: string): Failure => ({
  exitCode,
  code,
  message,
  remedy,
  details: [],
});
