import type { Clock, Entry, Replica, Transaction } from "@concordat/replica";
import { firstCommitOf, lastWritesOf } from "@concordat/replica/internal";
import type { EntryAttribute } from "@concordat/replica/portable";
import type { ClientToken } from "../../request/client-token.js";
import { FairMap } from "../../request/fair-map.js";
import { newestRowOf } from "../resends/order-marks.js";
import { fieldsOf } from "../resends/resend-plan.js";
import { clientTagOf, readClientTag } from "../tokens/token-marks.js";
import { HoldupTracker } from "./holdup.js";
import { ageOf, type ClientId, elapsedSince, ResendTurns, type Round, WAIT_MICROS } from "./resend-turns.js";

/** A client that has seen writes which this node lacks. */
interface Wait {
  /** When the node noticed that it was behind the client. */
  readonly noticedMicros: number;
  /** The time of the newest write that the client had seen. */
  readonly seenMicros: number;
  round: Round;
  /** Whether the node has held back a write of the client in this round. */
  wasHeld: boolean;
}

/** The state that starts again with each new server UUID. */
interface DatabaseState {
  readonly serverUuid: string;
  readonly turns: ResendTurns;
  readonly holdups: HoldupTracker;
  readonly firstRound: number;
}

/**
 * Decides how long writes wait for other clients after a restore or a failover. One client's edit may need the order
 * that another client created. Connected clients take turns, and share one deadline for the clients that are absent.
 */
export class ResendWaits {
  readonly #waitsByClient = new FairMap<string, Wait>();
  readonly #clientsByTag = new FairMap<string, ClientId>();
  /** The commit times of the resent transactions. */
  readonly #resentMicros = new FairMap<number, true>();
  #round = createRound(0);
  /** The server UUID under which a request has last waited for replication in vain. */
  #waitedAs: string | undefined;
  /** The state that belongs to the node's present database. */
  #database: DatabaseState | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly node: Pick<Replica, "serverUuid">,
  ) {}

  get turns(): ResendTurns {
    return this.#currentDatabase().turns;
  }

  get holdups(): HoldupTracker {
    return this.#currentDatabase().holdups;
  }

  /** Whether the present database has given its partners time to return writes, and other clients time to connect. */
  get hasWaited(): boolean {
    return this.#waitedAs === this.node.serverUuid;
  }

  /** Records that the writes of a token have not arrived. */
  observeVainWait(): void {
    this.#waitedAs = this.node.serverUuid;
  }

  /** Records that this node lacks writes that a client's token stands for. */
  observeBehind(client: ClientId, token: ClientToken): Wait {
    const known = this.#knownWaitOf(client);
    const seenMicros = newestRowOf(token)?.seen ?? 0;
    // A client must not prolong its wait forever by alternating between nodes, or by rarely repeating a held request.
    if (known?.wasHeld && (known.seenMicros === seenMicros || ageOf(this.clock, known.round) < 2 * WAIT_MICROS))
      return known;
    const { by, user } = client;
    const round = this.turns.placeOf(client)?.round ?? this.openRound();
    const wait = { noticedMicros: this.clock.wallMicros(), seenMicros, round, wasHeld: false };
    this.#waitsByClient.set(user, by, wait);
    this.#clientsByTag.set(user, `${clientTagOf(by)} ${user}`, { by, user });
    return wait;
  }

  /** Returns whether a client has a place in line, or has seen writes which this node lacked. */
  knows(client: ClientId): boolean {
    return (this.#waitsByClient.get(client.by) ?? this.#database?.turns.placeOf(client)) !== undefined;
  }

  observeResent(user: string, commitMicros: number): void {
    this.#resentMicros.set(user, commitMicros, true);
  }

  /** Identifies the client of a file request, which has a token, but no client ID. */
  findClient(user: string, token: ClientToken | undefined): ClientId {
    const key = `${(token && readClientTag(token)) ?? ""} ${user}`;
    return this.#clientsByTag.get(key) ?? { by: key, user };
  }

  /**
   * Returns the round of a client that has seen writes which this node lacked.
   *
   * @param token the token that confirmed a write, if the client is resending that write.
   */
  roundOf(client: ClientId, token?: ClientToken): Round | undefined {
    const wait = this.#waitOf(client, token);
    return this.turns.placeOf(client)?.round ?? wait?.round;
  }

  /** Records that a client has to wait. The first wait of a round sets its deadline. */
  observeHeld(client: ClientId): void {
    const wait = this.#knownWaitOf(client);
    if (!wait) return;
    wait.round.startMicros ??= this.clock.wallMicros();
    wait.wasHeld = true;
  }

  /**
   * Returns whether to hold back a write for an absent client, which may have an entry or a value that this node lacks.
   *
   * @param token the token that confirmed the write, if the client is resending it.
   * @param changedMicros when the value was last edited, if the node has another value than the write needs.
   */
  awaitsAbsent(client: ClientId, token: ClientToken | undefined, changedMicros = 0): boolean {
    const wait = this.#waitOf(client, token);
    // Somebody has edited the entry since the client saw it, which is an ordinary conflict.
    if (!wait || (changedMicros > wait.seenMicros && !this.#resentMicros.get(changedMicros))) return false;
    const isOrdinary = !token && !wait.wasHeld && elapsedSince(this.clock, wait.noticedMicros) >= WAIT_MICROS;
    if (isOrdinary || ageOf(this.clock, wait.round) >= WAIT_MICROS) return false;
    this.observeHeld(client);
    this.holdups.observeWait(client, client, true);
    const place = this.turns.placeOf(client);
    if (place) this.turns.put({ ...place, activeMicros: this.clock.wallMicros(), awaitsAbsent: true });
    return true;
  }

  #waitOf(client: ClientId, token: ClientToken | undefined): Wait | undefined {
    return this.#knownWaitOf(client) ?? (token && this.observeBehind(client, token));
  }

  #knownWaitOf({ by }: ClientId): Wait | undefined {
    const wait = this.#waitsByClient.get(by);
    if (wait && wait.round.number < this.#currentDatabase().firstRound)
      [wait.round, wait.wasHeld] = [this.openRound(), false];
    return wait;
  }

  /** Returns the round whose deadline has yet to pass. */
  openRound(): Round {
    this.#currentDatabase();
    if (ageOf(this.clock, this.#round) >= WAIT_MICROS) this.#round = createRound(this.#round.number + 1);
    return this.#round;
  }

  /** After a further restore, all clients have to resend their writes again, so all turns and deadlines start again. */
  #currentDatabase(): DatabaseState {
    const { serverUuid } = this.node;
    if (this.#database?.serverUuid === serverUuid) return this.#database;
    this.#round = createRound(this.#round.number + 1);
    const [turns, holdups] = [new ResendTurns(this.clock), new HoldupTracker(this.clock)];
    this.#database = { serverUuid, turns, holdups, firstRound: this.#round.number };
    return this.#database;
  }
}

const createRound = (number: number): Round => ({ number, delayMicrosByUser: new Map() });

/** Returns the time of the last edit of an attribute, or else of its entry. Resends do not count. */
export const editedMicrosOf = async (
  transaction: Transaction,
  entry: Entry,
  attribute: EntryAttribute | undefined,
): Promise<number> => {
  const fields = attribute && fieldsOf(entry, attribute);
  if (!fields) return (await firstCommitOf(transaction, entry.modifiedAt)) ? 0 : entry.modifiedAt.ts;
  const writes = await lastWritesOf(transaction, fields);
  return writes.reduce((newest, { changeId, first }) => (first ? newest : Math.max(newest, changeId.ts)), 0);
};
