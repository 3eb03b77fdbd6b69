import type { MemberKey } from "./member-key.js";
import { type Members, membersOf } from "./members.js";
import type { Membership } from "./membership.js";
import type { Statement } from "./statement.js";

/** The node at the other end of a connection. */
export interface Listener {
  /** The peer's member key, or `undefined` if it is unknown. */
  readonly key: MemberKey | undefined;
  /** Whether the peer supports sites. Older versions reject an entire exchange that contains a site's rights. */
  readonly knowsSites: boolean;
}

/**
 * Splits the statements into those that older versions can store and those about sites. The removal of a site is in
 * both groups, so that losing the second group cannot bring the site back.
 */
export const statementsBySites = (
  membership: Membership,
): Readonly<Record<"common" | "ofSites", readonly Statement[]>> => {
  const { mayLearn } = new Audience(membersOf(membership), { key: undefined, knowsSites: false });
  const all = [...membership.statements.values()];
  return {
    common: all.filter((one) => mayLearn(one) || one.content.kind === "removal"),
    ofSites: all.filter((one) => !mayLearn(one)),
  };
};

/**
 * Decides which members a peer may learn about. A site learns only about the full nodes and itself, and an older
 * version only about the full nodes.
 */
export class Audience {
  readonly #listener: Listener;
  readonly #hidden: ReadonlySet<MemberKey>;
  readonly #hiddenNames: ReadonlySet<string>;
  /** The peer's key, if the peer is a site. */
  readonly site: MemberKey | undefined;

  constructor({ sites }: Members, listener: Listener) {
    const { key, knowsSites } = listener;
    this.#listener = listener;
    this.site = key !== undefined && sites?.has(key) ? key : undefined;
    const hearsOfAll = knowsSites && key !== undefined && this.site === undefined;
    const hidden = hearsOfAll ? [] : [...(sites ?? [])].filter(([one]) => !(knowsSites && one === key));
    this.#hidden = new Set(hidden.map(([one]) => one));
    this.#hiddenNames = new Set(hidden.map(([, { rights }]) => rights.content.name));
  }

  readonly mayLearn = ({ content }: Statement): boolean =>
    (content.kind !== "rights" || this.#listener.knowsSites) &&
    this.hearsOf(content.kind === "profile" ? content.author : content.subject);

  hearsOf(key: MemberKey): boolean {
    return !this.#hidden.has(key);
  }

  hearsOfName(name: string): boolean {
    return !this.#hiddenNames.has(name);
  }
}
