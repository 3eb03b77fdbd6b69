/** The name of the check that failed. docs/guarantees.md lists the invariants behind these checks. */
export type Checker =
  | "convergence"
  | "nothing-lost"
  | "content"
  | "states"
  | "domain"
  | "feed"
  | "history"
  | "vector-falls"
  | "change-ids-rise"
  | "crash-recovery"
  | "verify"
  | "same-views"
  | "hostile-frame"
  | "queue-bounds"
  | "unexpected-error"
  | "stuck"
  | "check";

export class Violation extends Error {
  override readonly name = "Violation";

  constructor(
    readonly checker: Checker,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}
