import { admitMember, changedRights } from "../admit-member.js";
import type { AskedAreas } from "../areas.js";
import { isCaller } from "../caller.js";
import type { Member } from "../members.js";
import { MembershipError } from "../membership-error.js";
import { succeededRemoval } from "../succeeded-removal.js";
import type { MemberMeetings } from "./member-meetings.js";
import type { MemberNames } from "./member-names.js";
import type { MembershipHost } from "./membership-host.js";
import type { OwnStatements } from "./own-statements.js";

interface AdministrationParts {
  readonly host: MembershipHost;
  readonly names: MemberNames;
  readonly meetings: MemberMeetings;
  readonly own: OwnStatements;
}

/** Signs an administrator's decisions about existing members: removals, promotions and changes to a site's areas. */
export class MemberAdministration {
  readonly #host: MembershipHost;
  readonly #names: MemberNames;
  readonly #meetings: MemberMeetings;
  readonly #own: OwnStatements;

  constructor({ host, names, meetings, own }: AdministrationParts) {
    this.#host = host;
    this.#names = names;
    this.#meetings = meetings;
    this.#own = own;
  }

  async remove(name: string): Promise<void> {
    const { key } = this.#names.find(name);
    const canReach = (member: Member): boolean => this.#meetings.hasAnswered(member.key) !== false;
    await this.#own.sign(({ membership, secret }) =>
      succeededRemoval(membership, secret, key, this.#host.nowMs(), canReach),
    );
  }

  async setAreas(name: string, areas: AskedAreas): Promise<void> {
    const { key } = this.#names.find(name);
    await this.#own.sign(({ membership, secret }) => [
      changedRights(membership, secret, key, areas, this.#host.nowMs()),
    ]);
  }

  async promote(name: string): Promise<void> {
    const { key, origin, site } = this.#names.find(name);
    if (site || isCaller(origin)) {
      const message = `${name} is outbound-only and cannot be an administrator. Choose a member that accepts connections.`;
      throw new MembershipError("not_administrator", message);
    }
    await this.#own.sign(({ membership, secret }) =>
      admitMember(membership, secret, { key, role: "administrator" }, this.#host.nowMs()),
    );
  }
}
