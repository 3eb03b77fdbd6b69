import { assertAdministrator } from "../administrator.js";
import type { MemberKey } from "../member-key.js";
import type { Member } from "../members.js";
import { MembershipError } from "../membership-error.js";
import type { KeptMembership } from "./kept-membership.js";

const SHORT_KEY_LENGTH = 8;
/** The shortest key prefix that is accepted as a member's name. */
const SHORT_NAME_LENGTH = 4;

/** Returns the display name of a node that has no origin. */
const shortKey = (key: MemberKey): string => key.slice(0, SHORT_KEY_LENGTH);

/** Resolves the names that commands accept for a member: its origin, a former origin, or a prefix of its key. */
export class MemberNames {
  readonly #kept: KeptMembership;

  constructor(kept: KeptMembership) {
    this.#kept = kept;
  }

  nameOf(key: MemberKey): string {
    const member = this.#members.find((one) => one.key === key);
    return (member ? member.origin : this.#kept.members.sites?.get(key)?.rights.content.name) ?? shortKey(key);
  }

  isNamed(key: MemberKey, name: string): boolean {
    const isId = name.length >= SHORT_NAME_LENGTH && key.startsWith(name);
    return isId || this.nameOf(key) === name || this.#formerOrigins.get(name) === key;
  }

  /**
   * Returns the member with the given name.
   *
   * @throws MembershipError `not_a_member`, with a list of the valid names. A site throws `not_administrator`
   * instead, because the name may belong to another site, and sites do not know about each other.
   */
  find(name: string): Member {
    const found =
      this.#members.find(({ origin }) => origin === name) ?? this.#members.find(({ key }) => this.isNamed(key, name));
    if (found !== undefined) return found;
    const { self } = this.#kept;
    if (self?.site) assertAdministrator(this.#members, self.key);
    throw notAMember(
      name,
      this.#members.map(({ key }) => this.nameOf(key)),
    );
  }

  formerOriginsOf(key: MemberKey): readonly string[] {
    return [...this.#formerOrigins].flatMap(([origin, of]) => (of === key ? [origin] : []));
  }

  /** Returns the current origin of the member whose former origin is `name`, or else `name` itself. */
  currentOrigin(name: string): string {
    const key = this.#formerOrigins.get(name);
    return (key && this.#members.find((member) => member.key === key)?.origin) ?? name;
  }

  /** The origins of removed members, and the former origins of current members. */
  get abandonedOrigins(): ReadonlySet<string> {
    const removed = [...this.#kept.members.removed.values()].flat().map(({ origin }) => origin);
    const current = new Set(this.#members.map(({ origin }) => origin));
    return new Set([...removed, ...this.#formerOrigins.keys()].filter((origin) => !current.has(origin)));
  }

  get #members(): readonly Member[] {
    return this.#kept.members.members;
  }

  get #formerOrigins(): ReadonlyMap<string, MemberKey> {
    return this.#kept.state?.formerOrigins ?? new Map();
  }
}

/** The maximum number of valid names to suggest in an error message. */
const CHOICES_MAX = 20;

export const notAMember = (name: string, known: readonly string[]): MembershipError => {
  const unknown = `No node is named ${JSON.stringify(name)}.`;
  if (known.length === 0) return new MembershipError("not_a_member", unknown);
  const more = known.length > CHOICES_MAX ? `, or one of ${known.length - CHOICES_MAX} more` : "";
  const choices = known.slice(0, CHOICES_MAX).join(", ");
  return new MembershipError("not_a_member", `${unknown} Choose one of: ${choices}${more}`);
};
