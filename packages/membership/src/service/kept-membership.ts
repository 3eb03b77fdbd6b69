import { isReachable } from "../caller.js";
import { takeStatements } from "../exchange.js";
import { withSitesKept } from "../kept-sites.js";
import type { MemberKey } from "../member-key.js";
import { type Member, type Members, membersOf } from "../members.js";
import { type Membership, recognizeAdministrator, withStatements } from "../membership.js";
import type { Role, Statement } from "../statement.js";
import type { MembershipHost, MembershipState } from "./membership-host.js";

const NO_MEMBERS: Members = { members: [], waiting: [], removed: new Map() };

/** Stores a node's statements and membership key. Each change is durable before it takes effect. */
export class KeptMembership {
  readonly #host: Pick<MembershipHost, "keep" | "onChange">;
  #state: MembershipState | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(host: Pick<MembershipHost, "keep" | "onChange">, state: MembershipState | undefined) {
    this.#host = host;
    this.#state = state;
  }

  /** The stored state, or `undefined` if the node has never created an invitation or joined a cluster. */
  get state(): MembershipState | undefined {
    return this.#state;
  }

  get key(): MemberKey | undefined {
    return this.#state?.secret.key;
  }

  get members(): Members {
    return this.#state ? membersOf(this.#state.membership) : NO_MEMBERS;
  }

  /** The other members that this node can connect to. */
  get others(): readonly Member[] {
    return this.members.members.filter((one) => one.key !== this.key && isReachable(one));
  }

  /** This node as a member, or `undefined` if it is not a member. */
  get self(): Member | undefined {
    return this.members.members.find(({ key }) => key === this.key);
  }

  /** This node's role, or `undefined` if it is not a member. */
  get role(): Role | undefined {
    return this.self?.role;
  }

  /** Replaces the whole state. This is used when the node joins or creates a different cluster. */
  replace(state: MembershipState): Promise<void> {
    return this.#enqueue(() => this.#keep(state));
  }

  /** Creates a new cluster, unless this node has become a member of a cluster in the meantime. */
  async found(begin: () => MembershipState): Promise<void> {
    await this.#enqueue(async () => {
      if (this.role === undefined) await this.#keep(begin());
    });
  }

  /** Adds the statements that `decide` signs. Calls are serialised, so `decide` sees all earlier decisions. */
  sign(decide: (state: MembershipState) => readonly Statement[]): Promise<void> {
    return this.#change((membership, state) => withStatements(membership, decide(state)));
  }

  /** Adds statements whose signatures have already been verified. */
  add(statements: Iterable<Statement>): Promise<void> {
    return this.#change((membership) => withStatements(membership, statements));
  }

  /** Verifies and adds statements from another node. Throws a `MembershipError` if any is invalid. */
  take(statements: readonly Uint8Array[]): Promise<void> {
    return this.#change((membership) => takeStatements(membership, statements));
  }

  async noteJoined(joinedWith: string): Promise<void> {
    await this.#enqueue(async () => {
      if (this.#state !== undefined) await this.#keep({ ...this.#state, joinedWith });
    });
  }

  /** Makes this node trust a member as an administrator without a signed statement. Other nodes are not affected. */
  recognize(key: MemberKey): Promise<void> {
    return this.#change((membership) => recognizeAdministrator(membership, key));
  }

  #change(next: (membership: Membership, state: MembershipState) => Membership): Promise<void> {
    return this.#enqueue(async () => {
      const state = this.#state;
      const changed = state && next(state.membership, state);
      if (state === undefined || changed === undefined || changed === state.membership) return;
      const membership = withSitesKept(this.members, changed, state.secret);
      const formerOrigins = formerOriginsOf(this.members, membersOf(membership), state.formerOrigins);
      await this.#keep({ ...state, membership, formerOrigins });
    });
  }

  async #keep(state: MembershipState): Promise<void> {
    await this.#host.keep(state);
    this.#state = state;
    await this.#host.onChange();
  }

  #enqueue<T>(work: () => Promise<T>): Promise<T> {
    const next = this.#last.then(work);
    this.#last = next.catch(() => undefined);
    return next;
  }
}

/**
 * The number of former origins to remember. They are retained because operators often keep using an old name for a
 * while.
 */
const FORMER_ORIGINS_MAX = 256;

/** Records the origins that members had before this change, and drops any former origin that is in use again. */
const formerOriginsOf = (
  before: Members,
  { members }: Members,
  known: ReadonlyMap<string, MemberKey> = new Map(),
): ReadonlyMap<string, MemberKey> => {
  const now = new Map(members.map(({ key, origin }) => [key, origin]));
  const left = before.members.flatMap(({ key, origin }) =>
    origin !== undefined && now.has(key) && now.get(key) !== origin ? [[origin, key] as const] : [],
  );
  const taken = new Set(now.values());
  const all = [...known, ...left].filter(([origin, key]) => now.has(key) && !taken.has(origin));
  return new Map(all.slice(-FORMER_ORIGINS_MAX));
};
