/** A result that the model does not allow. */
export class Violation extends Error {
  override readonly name = "Violation";

  /** @param rule names the check. The shrinker accepts a shorter history only if it violates the same rule. */
  constructor(
    readonly rule: string,
    detail: string,
  ) {
    super(`${rule}: ${detail}`);
  }
}

/** Throws a `Violation` unless `condition` holds. `detail` is called only for a violation. */
export function check(condition: unknown, rule: string, detail: () => string): asserts condition {
  if (!condition) throw new Violation(rule, detail());
}

/** Throws a `Violation` unless the two values have the same JSON. */
export const checkEqual = (found: unknown, expected: unknown, rule: string, subject: () => string): void => {
  const [foundJson, expectedJson] = [JSON.stringify(found), JSON.stringify(expected)];
  check(foundJson === expectedJson, rule, () => `${subject()}: found ${foundJson}, expected ${expectedJson}`);
};
