import { randomUUID } from "node:crypto";
import type { Uuid } from "concordat";
import { PARTNER_WAIT_MS, SESSION_MS } from "./authentication.js";
import { type Database, sshKey } from "./kinds.js";
import { hashPassword } from "./password-hash.js";

const PASSWORD_LENGTH_MIN = 8;

// People manage their own keys. These limits keep their entry small, because every log-in reads it.
const SSH_KEYS_MAX = 100;
const SSH_KEY_LENGTH_MAX = 4_096;
const LABEL_LENGTH_MAX = 100;

/** Returns the values that `disable` replaces. That write then adds no bytes, so even a full entry accepts it. */
export const initialStatus = (disabled = false) => ({ disabled, sessionEpoch: randomUUID() });

/**
 * Grants and revokes rights. Every call works on any node, even on a stale one. The caller checks who may make it.
 *
 * A revocation takes effect on this node at once, and then waits until another node has stored it. After the error
 * `not_sent_yet`, it is sent later, but is lost if this node's disk fails first. Show that error to the administrator.
 */
export class Administration {
  constructor(
    private readonly db: Database,
    private readonly partnerWaitMs = PARTNER_WAIT_MS,
  ) {}

  /**
   * Creates a person with a new UUID, which no other holder of the name shares. With `save`, two nodes could create
   * the same UUID, and a revocation would cover only the creations that its node has received.
   */
  createPerson(name: string): Promise<Uuid> {
    return this.db.kinds.person.create({ name, ...initialStatus() });
  }

  createGroup(name: string): Promise<Uuid> {
    return this.db.kinds.group.create({ name });
  }

  deletePerson(person: Uuid): Promise<void> {
    return this.#revoke(this.db.kinds.person.delete(person));
  }

  deleteGroup(group: Uuid): Promise<void> {
    return this.#revoke(this.db.kinds.group.delete(group));
  }

  async addMember(group: Uuid, person: Uuid): Promise<void> {
    await this.db.kinds.person.modify(person, { memberOf: { add: [group] } });
  }

  removeMember(group: Uuid, person: Uuid): Promise<void> {
    return this.#revoke(this.db.kinds.person.modify(person, { memberOf: { remove: [group] } }));
  }

  /** Makes all members of `subgroup` indirect members of `group`. */
  async addSubgroup(group: Uuid, subgroup: Uuid): Promise<void> {
    await this.db.kinds.group.modify(subgroup, { memberOf: { add: [group] } });
  }

  removeSubgroup(group: Uuid, subgroup: Uuid): Promise<void> {
    return this.#revoke(this.db.kinds.group.modify(subgroup, { memberOf: { remove: [group] } }));
  }

  /** Adds a key, or replaces the key with the same label. Throws if the key is invalid or exceeds a limit. */
  async setSshKey(person: Uuid, label: string, key: string): Promise<void> {
    if (label.length > LABEL_LENGTH_MAX || key.length > SSH_KEY_LENGTH_MAX)
      throw new RangeError(`A label can have ${LABEL_LENGTH_MAX} characters, and an SSH key ${SSH_KEY_LENGTH_MAX}.`);
    // The schema only warns about an invalid key if the person already has one.
    const line = sshKey.parse(key.trim());
    await this.db.transact(async ({ kinds }) => {
      const labels = new Set(Object.keys((await kinds.person.get(person))?.attributes.sshKeys ?? {})).add(label);
      if (labels.size > SSH_KEYS_MAX)
        throw new RangeError(`A person can have ${SSH_KEYS_MAX} SSH keys. Remove one first.`);
      await kinds.person.modify(person, { sshKeys: { set: { [label]: line } } });
    });
  }

  async removeSshKey(person: Uuid, label: string): Promise<void> {
    // The entry stores the label until the purge, even if no key has that label.
    if (label.length > LABEL_LENGTH_MAX) throw new RangeError(`A label can have ${LABEL_LENGTH_MAX} characters.`);
    return this.#revoke(this.db.kinds.person.modify(person, { sshKeys: { remove: [label] } }));
  }

  /**
   * Sets a password, which ends all sessions. It also lifts a lock-out, by deleting the attempts that this node has.
   */
  async setPassword(person: Uuid, password: string): Promise<void> {
    if ([...password].length < PASSWORD_LENGTH_MIN)
      throw new RangeError(`A password must have at least ${PASSWORD_LENGTH_MIN} characters.`);
    const passwordHash = await hashPassword(password);
    return this.#revoke(
      this.db.transact(async ({ kinds }) => {
        await kinds.person.modify(person, { passwordHash });
        await kinds.attempt.deleteAll({ person });
      }),
    );
  }

  /**
   * Ends the person's session with the ID that `logIn` returned, even if this node has not received that session yet.
   */
  endSession(person: Uuid, session: Uuid): Promise<void> {
    return this.#revoke(this.db.kinds.logOut.create({ person, session, expiresAt: new Date(Date.now() + SESSION_MS) }));
  }

  /** Disables an account, and permanently ends its sessions, including those that this node has not received yet. */
  disable(person: Uuid): Promise<void> {
    return this.#revoke(this.db.kinds.person.modify(person, { disabled: true, sessionEpoch: randomUUID() }));
  }

  async enable(person: Uuid): Promise<void> {
    await this.db.kinds.person.modify(person, { disabled: false });
  }

  async #revoke(write: Promise<unknown>): Promise<void> {
    await write;
    await this.db.waitUntilSent({ timeoutMs: this.partnerWaitMs });
  }
}
