/**
 * Resolves once all ready promise callbacks have run. Anything that is still pending is then waiting for a simulated
 * event.
 */
export const quiescence = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
