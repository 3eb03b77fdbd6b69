import { CommandError, EXIT_CODE, type ExitCode } from "@concordat/system";

/** An error that the daemon reported as problem+json (RFC 9457). */
export class DaemonProblem extends CommandError {
  constructor(
    readonly status: number,
    message: string,
    code: string,
    /** The index of the operation that failed, for a transaction. */
    readonly operation: number | undefined,
  ) {
    super(message, { exitCode: exitCodeOf(status), relayedCode: code });
  }
}

export const problemOf = (status: number, text: string): DaemonProblem => {
  const { type, title, detail, operation } = parsed(text);
  const code = typeof type === "string" ? type.replace(/^.*:/, "") : "request_failed";
  // For these errors, the detail comes from the library and repeats the title, so the title is omitted.
  const parts = code === "transaction_not_found" || code === "read_only" ? [detail] : [title, detail];
  const message = parts.filter((part) => typeof part === "string").join(": ");
  return new DaemonProblem(
    status,
    message === "" ? `The daemon responded with HTTP status ${status}.` : message,
    code,
    typeof operation === "number" ? operation : undefined,
  );
};

const parsed = (text: string): Record<string, unknown> => {
  try {
    return Object(JSON.parse(text));
  } catch {
    return {};
  }
};

const exitCodeOf = (status: number): ExitCode =>
  status === 401 || status === 403 ? EXIT_CODE.denied : EXIT_CODE.failed;
