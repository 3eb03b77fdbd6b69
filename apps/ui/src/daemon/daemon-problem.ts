/** The error thrown when a request fails or receives no response. */
export class DaemonProblem extends Error {
  override readonly name = "DaemonProblem";

  constructor(
    message: string,
    /** The HTTP status, or `undefined` if there was no response. */
    readonly status: number | undefined,
    readonly remedy: string | undefined,
  ) {
    super(message);
  }
}

/** The error thrown instead of repeating a write that may already have been applied. */
export class PossiblyWritten extends DaemonProblem {
  constructor() {
    const message =
      "Nothing was written this time, because your earlier attempt may have been saved. Check the current values.";
    super(message, 412, undefined);
  }
}

/** The error thrown when a write was sent, but no response says whether the node has applied it. */
export class UnknownOutcome extends DaemonProblem {
  constructor(cause: Error) {
    const { status, remedy } = cause as Partial<DaemonProblem>;
    super(`It is unknown whether this was saved. ${cause.message}`, status, remedy);
  }
}

/** Rethrows the error of a request that writes. Only a rejection or a full disk proves that nothing was written. */
export const rethrowWriteError = (error: Error): never => {
  throw isRejection(error) || Object(error).status === 507 ? error : new UnknownOutcome(error);
};

/** Describes a failed write. The `verdict`, such as "Not saved:", is left out if the write may have succeeded. */
export const failureText = (verdict: string, error: unknown): string => {
  const message = error instanceof Error ? error.message : String(error);
  return error instanceof UnknownOutcome ? message : `${verdict} ${message}`;
};

/** Returns whether an error proves that the node has not applied a write. */
export const isRejection = (error: unknown): boolean => error instanceof DaemonProblem && (error.status ?? 500) < 500;

/** Returns whether a write was rejected because someone else has changed or deleted an entry since it was read. */
export const isOutdated = (error: unknown): boolean =>
  error instanceof DaemonProblem && [404, 410, 412].includes(error.status ?? 0);

/**
 * Converts a problem+json response into an error. If the body has no problem details, the message gives the HTTP
 * status.
 */
export const problemOf = async (response: Response): Promise<DaemonProblem> => {
  const body: unknown = await response.json().catch(() => ({}));
  const { type, title, detail, remedy } = Object(body) as Record<string, unknown>;
  // Omit the title for `transaction_not_found`, because the library's detail message already repeats it.
  const parts = type === "urn:concordat:error:transaction_not_found" ? [detail] : [title, detail];
  const message = parts.filter((part) => typeof part === "string").join(": ");
  return new DaemonProblem(
    message === "" ? `The server responded with status ${response.status}.` : message,
    response.status,
    typeof remedy === "string" ? remedy : undefined,
  );
};
