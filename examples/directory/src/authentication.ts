import { createHash, randomBytes, randomUUID } from "node:crypto";
import { parseUuid, type Uuid } from "concordat";
import type { Database } from "./kinds.js";
import { expectFresh, findPerson, type Person } from "./lookup.js";
import { matchesPassword } from "./password-hash.js";

export const ATTEMPTS_MAX = 5;
export const LOCK_OUT_MS = 15 * 60_000;
export const SESSION_MS = 8 * 3_600_000;

export interface Session {
  /** The secret that the person presents. The database stores only its hash. */
  readonly token: string;
  /** The hash of the token, by which the session can be ended. */
  readonly sessionId: string;
}

export type LogInOutcome = ({ readonly kind: "accepted" } & Session) | { readonly kind: "rejected" | "locked" };

/** Checks passwords and sessions. Both methods throw a `StaleNodeError` on a stale node. */
export class Authentication {
  constructor(
    private readonly db: Database,
    private readonly now: () => number = Date.now,
  ) {}

  async logIn(name: string, password: string): Promise<LogInOutcome> {
    expectFresh(this.db);
    const person = await findPerson(this.db, name);
    if (!person?.attributes.passwordHash || person.attributes.disabled) return { kind: "rejected" };
    const attempts = await this.#recordAttempt(person.uuid);
    if (!attempts) return { kind: "locked" };
    if (!(await matchesPassword(password, person.attributes.passwordHash))) return { kind: "rejected" };

    const token = `${person.uuid}.${randomBytes(32).toString("base64url")}`;
    const sessionId = sha256(token);
    const session = { expiresAtMs: this.now() + SESSION_MS, securityStamp: securityStampOf(person) };
    const expired = Object.entries(person.attributes.sessions ?? {})
      .filter(([, { expiresAtMs }]) => expiresAtMs <= this.now())
      .map(([id]) => id);
    await this.db.kinds.person.modify(person.uuid, {
      sessions: { set: { [sessionId]: session }, remove: expired },
      attempts: { remove: attempts },
    });
    return { kind: "accepted", token, sessionId };
  }

  /** Returns the UUID of the person whose session the token belongs to, or `undefined` if the session has ended. */
  async verify(token: string): Promise<Uuid | undefined> {
    expectFresh(this.db);
    const uuid = parseUuid(token.split(".", 1)[0] ?? "");
    const person = uuid === undefined ? undefined : await this.db.kinds.person.get(uuid);
    const session = person?.attributes.sessions?.[sha256(token)];
    if (!person || !session || person.attributes.disabled) return undefined;
    const isValid = session.expiresAtMs > this.now() && session.securityStamp === securityStampOf(person);
    return isValid ? person.uuid : undefined;
  }

  /**
   * Records an attempt before its password is checked, so that parallel guesses cannot exceed the limit. Returns the
   * IDs of the recent attempts, or `undefined` if the account is locked.
   */
  async #recordAttempt(uuid: Uuid): Promise<string[] | undefined> {
    const { result } = await this.db.transact(async ({ kinds: { person } }) => {
      const attempts = Object.entries((await person.get(uuid))?.attributes.attempts ?? {});
      const recent = attempts.filter(([, atMs]) => atMs > this.now() - LOCK_OUT_MS).map(([id]) => id);
      if (recent.length >= ATTEMPTS_MAX) return undefined;
      const old = attempts.map(([id]) => id).filter((id) => !recent.includes(id));
      const id = randomUUID();
      await person.modify(uuid, { attempts: { set: { [id]: this.now() }, remove: old } });
      return [...recent, id];
    });
    return result;
  }
}

/** A session is valid only while this value is unchanged, so one write ends the sessions of all nodes. */
const securityStampOf = ({ attributes }: Person): string =>
  sha256(`${attributes.sessionEpoch} ${attributes.passwordHash}`);

const sha256 = (text: string): string => createHash("sha256").update(text).digest("base64url");
