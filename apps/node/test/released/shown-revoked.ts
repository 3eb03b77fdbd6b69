import type { Uuid } from "@concordat/crdt";
import { defineKinds } from "@concordat/replica";

export const ROLE_KINDS = defineKinds({ person: { roles: { merge: "set", type: "string" } } });

export const PERSON_UUID = "ab000000-0000-4000-8000-000000000001" as Uuid;

/** The contents of `revoked.json`. */
export interface StoredRevocation {
  /** The time of the last write. Tests set their clock to it. */
  readonly shownAt: string;
  /** The token of a write that a restore has removed from the node `revoker`. */
  readonly lostToken: string;
}
