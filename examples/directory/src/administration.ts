import { randomUUID } from "node:crypto";
import type { Uuid } from "concordat";
import type { Database } from "./kinds.js";
import { hashPassword } from "./password-hash.js";

/** Stores a write even if this node already shows its result, so that it wins over earlier writes on other nodes. */
const ALWAYS = { always: true } as const;

/** Grants and revokes rights. Every call works on any node, even on a stale one. The caller checks who may make it. */
export class Administration {
  constructor(private readonly db: Database) {}

  /** Creates a person with a random UUID, which no earlier or later holder of the name shares. */
  createPerson(name: string): Promise<Uuid> {
    return this.db.kinds.person.create({ name });
  }

  createGroup(name: string): Promise<Uuid> {
    return this.db.kinds.group.create({ name });
  }

  async deletePerson(person: Uuid): Promise<void> {
    await this.db.kinds.person.delete(person);
  }

  async deleteGroup(group: Uuid): Promise<void> {
    await this.db.kinds.group.delete(group);
  }

  async addMember(group: Uuid, person: Uuid): Promise<void> {
    await this.db.kinds.person.modify(person, { memberOf: { add: [group] } }, ALWAYS);
  }

  async removeMember(group: Uuid, person: Uuid): Promise<void> {
    await this.db.kinds.person.modify(person, { memberOf: { remove: [group] } }, ALWAYS);
  }

  /** Makes all members of `subgroup` indirect members of `group`. */
  async addSubgroup(group: Uuid, subgroup: Uuid): Promise<void> {
    await this.db.kinds.group.modify(subgroup, { memberOf: { add: [group] } }, ALWAYS);
  }

  async removeSubgroup(group: Uuid, subgroup: Uuid): Promise<void> {
    await this.db.kinds.group.modify(subgroup, { memberOf: { remove: [group] } }, ALWAYS);
  }

  async setSshKey(person: Uuid, label: string, key: string): Promise<void> {
    await this.db.kinds.person.modify(person, { sshKeys: { set: { [label]: key } } }, ALWAYS);
  }

  async removeSshKey(person: Uuid, label: string): Promise<void> {
    await this.db.kinds.person.modify(person, { sshKeys: { remove: [label] } }, ALWAYS);
  }

  /**
   * Sets a password, which ends all sessions. It also lifts a lock-out, by removing the attempts that this node has.
   */
  async setPassword(person: Uuid, password: string): Promise<void> {
    const passwordHash = await hashPassword(password);
    const { attempts = {} } = (await this.db.kinds.person.get(person))?.attributes ?? {};
    await this.db.kinds.person.modify(person, { passwordHash, attempts: { remove: Object.keys(attempts) } }, ALWAYS);
  }

  /** Ends the session with the ID that `logIn` returned, even if this node has not received that session yet. */
  async endSession(person: Uuid, sessionId: string): Promise<void> {
    await this.db.kinds.person.modify(person, { sessions: { remove: [sessionId] } }, ALWAYS);
  }

  /** Disables an account, and permanently ends its sessions, including those that this node has not received yet. */
  async disable(person: Uuid): Promise<void> {
    await this.db.kinds.person.modify(person, { disabled: true, sessionEpoch: randomUUID() }, ALWAYS);
  }

  async enable(person: Uuid): Promise<void> {
    await this.db.kinds.person.modify(person, { disabled: false }, ALWAYS);
  }
}
