// What the starter gets when it imports "concordat". The sync route is the real one, but it runs on the test's clock.
import { createSync as createRealSync } from "@concordat/sync";
import { clock } from "./time.mjs";

export { defineKinds } from "@concordat/client";

export const createSync = (db, options) =>
  createRealSync(db, { ...options, clock, replicationTimeoutMs: 0, onWarning: () => undefined });

const unavailable = () => {
  throw new Error("The ledger test opens no port, and has no issuer.");
};

export { unavailable as jwtRights, unavailable as serve, unavailable as sharedReplica };
