import { expect } from "vitest";

/** Awaits a revocation on a node that may have no partner. The node has stored the revocation in either case. */
export const revokeLocally = (revocation: Promise<void>): Promise<void> =>
  revocation.catch((error: unknown) => expect(error).toMatchObject({ code: "not_sent_yet" }));
