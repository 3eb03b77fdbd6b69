import { defineKinds, type KindReplica } from "concordat";
import { z } from "zod";

const name = z.string().regex(/^[a-z][a-z0-9._-]{0,63}$/);

export const kinds = defineKinds({
  person: {
    name: { type: name, required: true, unique: true },
    // Each member lists its groups, so a change of membership costs the same in a group of any size.
    memberOf: { merge: "set", reference: "group" },
    /** The public keys, by a label such as "laptop". */
    sshKeys: { merge: "map", type: "string" },
    passwordHash: { type: "string", history: false },
    disabled: { type: "boolean", default: false },
    /** A random value that changes whenever the account is disabled. See `securityStampOf`. */
    sessionEpoch: { type: "string", default: "" },
    /** The sessions, by the hash of their token. */
    sessions: { merge: "map", type: z.object({ expiresAtMs: z.int(), securityStamp: z.string() }), history: false },
    /** The times of the recent log-in attempts that have not succeeded, by a random ID. */
    attempts: { merge: "map", type: "integer", history: false },
  },
  group: {
    name: { type: name, required: true, unique: true },
    memberOf: { merge: "set", reference: "group" },
  },
});

export type Database = KindReplica<typeof kinds>;
