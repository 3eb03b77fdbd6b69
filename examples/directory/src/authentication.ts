import { createHash, randomBytes } from "node:crypto";
import { parseUuid, ReplicaError, type Uuid } from "concordat";
import type { Database } from "./kinds.js";
import { expectFresh, findPerson, type Person } from "./lookup.js";
import { matchesPassword } from "./password-hash.js";

export const ATTEMPTS_MAX = 5;
export const LOCK_OUT_MS = 15 * 60_000;
export const SESSION_MS = 8 * 3_600_000;

/** How long a call waits for another node by default. It waits that long only during an outage. */
export const PARTNER_WAIT_MS = 3_000;

export interface Session {
  /** The secret that the person presents, as `SESSION.SECRET.CONSISTENCY_TOKEN`. The database stores only a hash. */
  readonly token: string;
  /** The ID by which the session can be ended. It is not a secret. */
  readonly sessionId: Uuid;
}

export type LogInOutcome = ({ readonly kind: "accepted" } & Session) | { readonly kind: "rejected" | "locked" };

/** Checks passwords and sessions. Both methods throw a `StaleNodeError` on a stale node. */
export class Authentication {
  constructor(
    private readonly db: Database,
    private readonly now: () => number = Date.now,
    private readonly partnerWaitMs = PARTNER_WAIT_MS,
  ) {}

  /** Checks a password, and starts a session. The name is not case-sensitive. */
  async logIn(name: string, password: string): Promise<LogInOutcome> {
    expectFresh(this.db);
    const person = await findPerson(this.db, name);
    if (!person?.attributes.passwordHash || person.attributes.disabled || password === "") return { kind: "rejected" };
    const attempts = await this.#recordAttempt(person.uuid);
    if (!attempts) return { kind: "locked" };
    // A hash is never upgraded here, because that write could win over a new password from another node.
    if (!(await matchesPassword(password, person.attributes.passwordHash))) return { kind: "rejected" };

    const secret = randomBytes(32).toString("base64url");
    const { result: sessionId } = await this.db.transact(async ({ kinds: { attempt, session } }) => {
      // A simultaneous log-in may have deleted some of these attempts already.
      for (const entry of await attempt.getMany(attempts)) if (entry) await attempt.delete(entry.uuid);
      return session.create({
        person: person.uuid,
        secretHash: sha256(secret),
        securityStamp: securityStampOf(person),
        expiresAt: new Date(this.now() + SESSION_MS),
      });
    });
    return { kind: "accepted", token: `${sessionId}.${secret}.${this.db.token()}`, sessionId };
  }

  /**
   * Returns the UUID of the person whose session the token belongs to. Returns `undefined` if the session has ended,
   * or if it began on a node that is now unreachable and has not replicated it.
   */
  async verify(token: string): Promise<Uuid | undefined> {
    const [id = "", secret = "", written = ""] = token.split(".");
    const person = await this.#personOf(id, secret);
    // The session, or the password that it was started with, may still be on its way from another node.
    return person ?? ((await this.#waitFor(written)) ? this.#personOf(id, secret) : undefined);
  }

  async #personOf(id: string, secret: string): Promise<Uuid | undefined> {
    expectFresh(this.db);
    const { kinds } = this.db;
    const uuid = parseUuid(id);
    const session = uuid && (await kinds.session.get(uuid))?.attributes;
    if (!session || session.secretHash !== sha256(secret) || session.expiresAt.getTime() <= this.now())
      return undefined;
    const person = await kinds.person.get(session.person);
    if (!person || person.attributes.disabled || session.securityStamp !== securityStampOf(person)) return undefined;
    return (await kinds.logOut.count({ session: uuid, person: person.uuid })) === 0 ? person.uuid : undefined;
  }

  /**
   * Returns whether this node has the writes of a consistency token. Anybody can send a token, so it may be invalid.
   */
  async #waitFor(written: string): Promise<boolean> {
    try {
      await this.db.waitFor(written, { timeoutMs: this.partnerWaitMs });
      return true;
    } catch (error) {
      if (error instanceof ReplicaError && ["not_seen_yet", "invalid_token"].includes(error.code)) return false;
      throw error;
    }
  }

  /**
   * Records an attempt before its password is checked, so that parallel guesses cannot exceed the limit. Returns the
   * latest attempts, or `undefined` if the account is locked.
   */
  async #recordAttempt(person: Uuid): Promise<Uuid[] | undefined> {
    const { result } = await this.db.transact(async ({ kinds: { attempt } }) => {
      const { entries } = await attempt.query({ where: { person }, orderBy: "at", reverse: true, limit: ATTEMPTS_MAX });
      const recent = entries.filter(({ attributes }) => attributes.at.getTime() > this.now() - LOCK_OUT_MS);
      if (recent.length >= ATTEMPTS_MAX) return undefined;
      return [...entries.map(({ uuid }) => uuid), await attempt.create({ person, at: new Date(this.now()) })];
    });
    return result;
  }
}

/** A session is valid only while this value is unchanged, so one write ends the sessions of all nodes. */
const securityStampOf = ({ attributes }: Person): string =>
  sha256(`${attributes.sessionEpoch} ${attributes.passwordHash}`);

const sha256 = (text: string): string => createHash("sha256").update(text).digest("base64url");
