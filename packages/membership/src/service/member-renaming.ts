import { isCaller } from "../caller.js";
import type { Member } from "../members.js";
import { profileOf } from "../membership.js";
import { MembershipError } from "../membership-error.js";
import type { Statement } from "../statement.js";
import type { Meeting } from "./conversation.js";
import type { KeptMembership } from "./kept-membership.js";
import type { MemberNames } from "./member-names.js";
import type { MembershipHost, MembershipState, Renaming } from "./membership-host.js";
import type { Request } from "./message.js";
import type { OwnStatements } from "./own-statements.js";
import { answerRename, askToRename, assertLeadsTo } from "./rename-member.js";

/**
 * Changes the origin of a member that is not outbound-only. A node can rename itself, and an administrator can rename
 * other members.
 */
export class MemberRenaming {
  readonly #host: MembershipHost;
  readonly #kept: KeptMembership;
  readonly #names: MemberNames;
  readonly #own: OwnStatements;

  constructor(host: MembershipHost, kept: KeptMembership, names: MemberNames, own: OwnStatements) {
    this.#host = host;
    this.#kept = kept;
    this.#names = names;
    this.#own = own;
  }

  async rename(name: string, origin: string): Promise<void> {
    const member = this.#names.find(name);
    const { key, members, state } = this.#kept;
    if (state === undefined || member.origin === origin) return;
    if (member.site) {
      const message = `${name} is a site, whose name is fixed by its invitation. Remove it, and let it join again under a different name.`;
      throw new MembershipError("rename_refused", message);
    }
    if (isCaller(member.origin)) {
      const message = `${name} is outbound-only and cannot be renamed remotely. Change the name in its server.toml, and run \`concordat reload\` on that node.`;
      throw new MembershipError("rename_refused", message);
    }
    const holder = members.members.find((one) => one.origin === origin);
    if (holder !== undefined) throw new MembershipError("rename_refused", `${origin} belongs to another member.`);
    if (member.key === key) return this.#renameItself(member, origin);
    this.#own.assertAdministrator();
    await this.#kept.take([await askToRename(this.#host.connect, state, member, origin)]);
  }

  answer(meeting: Meeting, request: Extract<Request, { readonly kind: "rename" }>): Promise<void> {
    const describe = async (): Promise<Uint8Array> => {
      await this.#own.describe();
      const { membership, secret } = this.#kept.state as MembershipState;
      return (profileOf(membership, secret.key) as Statement).bytes;
    };
    const rename = (origin: string): Promise<Renaming> => this.#begin(origin);
    return answerRename(meeting, request, this.#kept.state?.membership, rename, describe);
  }

  async #renameItself(member: Member, origin: string): Promise<void> {
    const renaming = await this.#begin(origin);
    try {
      await assertLeadsTo(this.#host.connect, member, origin);
      await renaming.keep();
    } catch (error) {
      await renaming.undo();
      throw error;
    }
    await this.#own.describe();
  }

  async #begin(origin: string): Promise<Renaming> {
    const { rename, whereabouts } = this.#host;
    // This node's origin has already been changed manually, but the change has not reached the requesting member yet.
    if (whereabouts().origin === origin) return NOTHING_TO_CHANGE;
    if (rename !== undefined) return rename(origin);
    throw new MembershipError(
      "rename_refused",
      `The origin of ${whereabouts().origin} is set by the application that embeds it. Change it in the application and restart.`,
    );
  }
}

const NOTHING_TO_CHANGE: Renaming = { keep: async () => undefined, undo: async () => undefined };
