/** Thrown when the peer violates the protocol. The message describes the violation. */
export class Violation extends Error {
  override readonly name = "Violation";
}

/** Thrown when a requirement cannot be tested against this peer. The message gives the reason. */
export class NotTested extends Error {
  override readonly name = "NotTested";
}

export function violation(message: string): never {
  throw new Violation(message);
}

export function must(condition: unknown, message: string): asserts condition {
  if (!condition) throw new Violation(message);
}
