import { canonical } from "./model/values.js";

/** An interface has done something else than the model. Failures with the same `topic` probably have one cause. */
export class Difference extends Error {
  constructor(
    readonly topic: string,
    detail: string,
    readonly values?: readonly [actual: unknown, expected: unknown],
  ) {
    super(`${topic}: ${detail}`);
  }
}

/** @param subject says what was compared. It is called only if the values differ. */
export const expectSame = (topic: string, actual: unknown, expected: unknown, subject: () => string): void => {
  const [got, wanted] = [canonical(actual), canonical(expected)];
  if (got !== wanted)
    throw new Difference(topic, `${subject()}\n    expected ${wanted}\n    but got  ${got}`, [actual, expected]);
};

/** Returns the error with which the database has rejected `work`, or `undefined`. Any other error is thrown. */
export const rejectionOf = async (work: () => Promise<unknown>): Promise<Error | undefined> => {
  try {
    await work();
    return undefined;
  } catch (error) {
    if (error instanceof Error && ("code" in error || "remedy" in error)) return error;
    throw error;
  }
};

/** Runs work that the model accepts. */
export const expectAccepted = async <T>(topic: string, work: () => Promise<T>): Promise<T> => {
  try {
    return await work();
  } catch (error) {
    if (error instanceof Difference) throw error;
    throw new Difference(topic, `unexpected ${String(error)}`);
  }
};

/** Ends a scenario on a release whose database differs from the model after an intended correction. */
export class Divergence extends Error {}
