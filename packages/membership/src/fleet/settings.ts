import { createHash } from "node:crypto";
import type { MemberKey, MemberSecret } from "../member-key.js";
import { type Members, membersOf } from "../members.js";
import type { Membership } from "../membership.js";
import { standingIn } from "../standing.js";
import { type Expectation, type Setting, type SettingContent, settingCodec, type TokenGrant } from "./setting.js";

/**
 * The maximum number of settings. The limit ensures that all of their IDs fit in one frame. A site needs at most one
 * setting, and a token needs one setting for each administrator that has signed it. A revoked token counts towards the
 * limit permanently.
 */
export const SETTINGS_MAX = 24_000;

/** An immutable set of the settings that are in effect in a cluster. */
export class Settings {
  static readonly NONE = new Settings(new Map());

  readonly #byPlace: ReadonlyMap<string, Setting>;
  #digest: Uint8Array | undefined;
  #tokens: ReadonlyMap<string, TokenGrant> | undefined;

  private constructor(byPlace: ReadonlyMap<string, Setting>) {
    this.#byPlace = byPlace;
  }

  /** Creates a set from stored settings. Call `under` to find out which settings are still valid. */
  static of(stored: readonly Setting[]): Settings {
    return new Settings(new Map(stored.map((setting) => [placeOf(setting.content), setting])));
  }

  get size(): number {
    return this.#byPlace.size;
  }

  get all(): readonly Setting[] {
    return [...this.#byPlace.values()];
  }

  /** The SHA-256 of the IDs in ascending order. Two nodes with the same settings have the same digest. */
  get digest(): Uint8Array {
    if (this.#digest === undefined) {
      const ids = this.all.map(({ id }) => id).sort();
      this.#digest = Uint8Array.from(createHash("sha256").update(ids.join(""), "hex").digest());
    }
    return this.#digest;
  }

  /** The tokens that have not been revoked, keyed by hash. Expired tokens are included. */
  get tokens(): ReadonlyMap<string, TokenGrant> {
    this.#tokens ??= new Map(
      this.all.flatMap(({ content }) => (content.kind === "token" ? [[content.sha256, content] as const] : [])),
    );
    return this.#tokens;
  }

  isRevoked(sha256: string): boolean {
    return this.#byPlace.has(`token-end ${sha256}`);
  }

  expectationOf(site: MemberKey): Expectation | undefined {
    return this.#byPlace.get(`expectation ${site}`)?.content as Expectation | undefined;
  }

  /**
   * Returns a new set that includes the valid settings in `arrived`, or the same object if nothing is new. The order of
   * arrival does not matter. A setting whose author or site is not known yet is dropped. It can be accepted later, when
   * a partner sends it again.
   */
  with(arrived: readonly Setting[], membership: Membership): Settings {
    if (arrived.length === 0) return this;
    const counts = countsIn(membership);
    const merged = new Map(this.#byPlace);
    for (const setting of arrived.filter(({ content }) => counts(content))) {
      const place = placeOf(setting.content);
      const known = merged.get(place);
      // A revocation is always accepted, even if the limit has been reached.
      const hasRoom = merged.size < SETTINGS_MAX || setting.content.kind === "token-end";
      if (known === undefined ? hasRoom : replaces(setting, known)) merged.set(place, setting);
    }
    for (const [place, { content }] of merged)
      if (content.kind === "token" && merged.has(`token-end ${content.sha256}`)) merged.delete(place);
    return this.#replacedBy(merged);
  }

  /**
   * Returns the settings that remain valid after a membership change, or the same object if all settings remain valid.
   * If `secret` belongs to an administrator, it is used to re-sign the tokens that removed administrators had issued.
   */
  under(membership: Membership, secret: MemberSecret): Settings {
    if (this.size === 0) return this;
    const counts = countsIn(membership);
    const left = this.#replacedBy(new Map([...this.#byPlace].filter(([, { content }]) => counts(content))));
    const adopted = this.all.flatMap(({ content }) =>
      content.kind === "token" && outlivesAuthor(content, membersOf(membership), secret.key)
        ? [settingCodec.sign(secret, { ...content, author: secret.key })]
        : [],
    );
    return left.with(adopted, membership);
  }

  #replacedBy(next: ReadonlyMap<string, Setting>): Settings {
    const isSame = next.size === this.size && [...next].every(([place, one]) => this.#byPlace.get(place) === one);
    return isSame ? this : new Settings(next);
  }
}

const placeOf = (content: SettingContent): string => {
  switch (content.kind) {
    case "token":
      return `token ${content.sha256} ${content.author}`;
    case "token-end":
      return `token-end ${content.sha256}`;
    case "expectation":
      return `expectation ${content.subject}`;
  }
};

const serialOf = ({ content }: Setting): number => (content.kind === "expectation" ? content.serial : 0);

const replaces = (arrived: Setting, known: Setting): boolean =>
  serialOf(arrived) === serialOf(known) ? arrived.id > known.id : serialOf(arrived) > serialOf(known);

/**
 * Returns a predicate that checks whether a setting is valid. A token grants access, so its author must still be an
 * administrator. The other settings grant nothing, and stay valid after their author has been removed.
 */
const countsIn = (membership: Membership): ((content: SettingContent) => boolean) => {
  const { everAdministrators, removals, roles } = standingIn(membership, membership.statements.values());
  const { sites } = membersOf(membership);
  return (content) => {
    const { author } = content;
    if (content.kind === "token") return roles.get(author) === "administrator" && !removals.has(author);
    if (content.kind === "expectation" && (!sites?.has(content.subject) || removals.has(content.subject))) return false;
    return everAdministrators.has(author);
  };
};

/**
 * Returns whether the node `self` should re-sign a token whose author was removed. The token is not re-signed if it was
 * created after another node had removed its author.
 */
const outlivesAuthor = ({ author, createdAtMs }: TokenGrant, { removed }: Members, self: MemberKey): boolean =>
  removed.get(author)?.some((removal) => removal.author === self || createdAtMs <= removal.removedAtMs) ?? false;
