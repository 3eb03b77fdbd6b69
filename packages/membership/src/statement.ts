import type { MemberKey } from "./member-key.js";

/**
 * The member roles, weakest first. A `reader` only pulls changes. A `writer` also supplies changes to others. An
 * `administrator` is a writer that can also admit and remove members.
 */
export const ROLES = ["reader", "writer", "administrator"] as const;

export type Role = (typeof ROLES)[number];

export const weakerRole = (a: Role, b: Role): Role => (ROLES.indexOf(a) < ROLES.indexOf(b) ? a : b);

/** A statement in which an administrator admits a key as a member with at least the given role. */
export interface Admission {
  readonly kind: "admission";
  readonly author: MemberKey;
  readonly subject: MemberKey;
  readonly role: Role;
  /** When the member joined, in milliseconds since the Unix epoch on the clock of the node that first admitted it. */
  readonly joinedAtMs: number;
}

/** A statement in which a member publishes its origin and its certificates. */
export interface Profile {
  readonly kind: "profile";
  readonly author: MemberKey;
  /** The version of the profile. The highest serial number wins. */
  readonly serial: number;
  /**
   * The `repl://host:port` address, or the name of an outbound-only node. It is empty for a read-only member that no
   * node connects to.
   */
  readonly origin: string;
  /** The DER certificate in use, plus the next certificate during a renewal. */
  readonly certificates: readonly Uint8Array[];
}

/** A statement in which an administrator permanently removes a member, or a member removes itself. */
export interface Removal {
  readonly kind: "removal";
  readonly author: MemberKey;
  readonly subject: MemberKey;
  readonly removedAtMs: number;
  /**
   * The member's last origin. It is used for display, and to match sections in `server.toml` that still refer to the
   * member.
   */
  readonly origin: string;
  /**
   * The SHA-256 fingerprints of the member's certificates. No member accepts them any more, even if `server.toml` pins
   * them.
   */
  readonly fingerprints: readonly Uint8Array[];
  /**
   * The members that were admitted by the removed member and remain admitted, sorted by key. The list includes
   * previously removed administrators, because the roles of other members depend on them.
   */
  readonly stays: ReadonlyMap<MemberKey, Role>;
}

/**
 * A statement in which an administrator admits a key as a site that holds only some areas. A site needs no separate
 * admission statement.
 */
export interface Rights {
  readonly kind: "rights";
  readonly author: MemberKey;
  readonly subject: MemberKey;
  /** The version of the rights. The highest serial number wins. */
  readonly serial: number;
  /** The site's name, which overrides the origin in its profile. */
  readonly name: string;
  /** The attribute that holds an entry's area. */
  readonly attribute: string;
  /** The areas that the site reads. `undefined` means all areas, but this version never signs such rights. */
  readonly reads: readonly string[] | undefined;
  readonly writes: readonly string[];
  /**
   * The areas that the site was ever allowed to write to, up to a limit. The areas in `gives` are also encoded in this
   * list (see `wasOf`).
   */
  readonly was: readonly string[];
  /** When the site joined, as in `Admission.joinedAtMs`. */
  readonly joinedAtMs: number;
}

export type StatementContent = Admission | Profile | Removal | Rights;

/** A statement with a valid signature from its author. */
export interface Statement<C extends StatementContent = StatementContent> {
  readonly content: C;
  /** The canonical encoding including the signature, as it is sent and stored. Do not modify it. */
  readonly bytes: Uint8Array;
  /** The first 16 bytes of the SHA-256 of `bytes`, in hex. */
  readonly id: string;
}
