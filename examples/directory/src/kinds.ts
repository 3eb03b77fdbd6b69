import { defineKinds, type KindReplica } from "concordat";
import { z } from "zod";

export const personName = z.string().regex(/^[a-z0-9_][a-z0-9._@$-]{0,63}$/);

/** One public key. In `authorized_keys`, a line break would add another key, and a prefix would set options. */
export const sshKey = z
  .string()
  .regex(
    /^(?:ssh|ecdsa|sk)-[a-z0-9@.-]+ [A-Za-z0-9+/]+={0,2}(?: \P{Cc}*)?$/u,
    'An SSH key must be one line, such as "ssh-ed25519 AAAA… comment".',
  );

export const kinds = defineKinds({
  person: {
    name: { type: personName, required: true, unique: true },
    // Each member lists its groups, so a change of membership costs the same in a group of any size.
    memberOf: { merge: "set", reference: "group" },
    /** The public keys, by a label such as "laptop". */
    sshKeys: { merge: "map", type: sshKey },
    passwordHash: { type: "string", history: false },
    disabled: { type: "boolean", default: false },
    /** A random value that changes whenever the account is disabled. A revert must not bring the old value back. */
    sessionEpoch: { type: "string", default: "", history: false },
  },
  group: {
    name: { type: z.string().regex(/^\P{Cc}{1,256}$/u), required: true, unique: true },
    memberOf: { merge: "set", reference: "group" },
  },
  // A log-in writes only the following kinds, so it cannot fill the person's entry. They hold plain UUIDs, because a
  // reference to a deleted person would be listed as a conflict.
  session: {
    person: { type: "uuid", required: true, index: true },
    secretHash: { type: "string", required: true },
    securityStamp: { type: "string", required: true },
    expiresAt: { type: "date", required: true, ordered: true },
  },
  /** Ends one session. Deleting the session would do nothing on a node that has not received it. */
  logOut: {
    session: { type: "uuid", required: true, indexWith: ["person"] },
    person: { type: "uuid", required: true },
    expiresAt: { type: "date", required: true, ordered: true },
  },
  /** A log-in that has not succeeded. */
  attempt: {
    person: { type: "uuid", required: true, indexWith: ["at"] },
    at: { type: "date", required: true, ordered: true },
  },
});

const DAY_MS = 86_400_000;

/** Every node deletes the records of log-ins a day after their date. */
export const retention = {
  session: { by: "expiresAt", keepMs: DAY_MS },
  logOut: { by: "expiresAt", keepMs: DAY_MS },
  attempt: { by: "at", keepMs: DAY_MS },
};

export type Database = KindReplica<typeof kinds>;
