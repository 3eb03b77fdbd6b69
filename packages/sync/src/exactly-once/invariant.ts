/** Fails the request if this package has a bug. The client keeps its writes, and the node logs the violated rule. */
export const assertInvariant = (holds: unknown, rule: string): void => {
  if (!holds) throw new Error(`The sync route has violated an invariant: ${rule} Please report this bug.`);
};
