import { CONTACTS_MAX, type Contacts as ContactsReply } from "@concordat/protocol";
import { elapsedMs, type Moment, shiftedBy } from "../../runtime/moment.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";

/** A link asks for its partner's contacts after a pull, but at most this often. */
export const CONTACTS_ASKED_EVERY_MS = REPLICA_LIMITS.subscribeHeartbeatMs / 2;

/** How long a healthy link can take to relay a contact, because an idle link pulls only after each heartbeat. */
const RELAY_MS = CONTACTS_ASKED_EVERY_MS + REPLICA_LIMITS.subscribeHeartbeatMs;

/** The writable nodes that have an origin, of which a node must be in touch with at least half. */
export interface Quorum {
  readonly others: readonly string[];
  readonly includesSelf: boolean;
}

/** Returns how many other nodes of the quorum a node must be in touch with. */
export const contactsNeeded = ({ includesSelf, others }: Quorum): number =>
  Math.ceil((others.length + Number(includesSelf)) / 2) - Number(includesSelf);

/** The times at which the nodes were last in sync with this one, by their origins. */
export type DirectContacts = ReadonlyMap<string, Moment>;

interface RelayedContact {
  readonly at: Moment;
  readonly relays: number;
}

/** Records when one database last had all changes of each other full node, and derives the age of its data. */
export class Contacts {
  readonly #synced = new Map<string, Moment>();
  readonly #relayed = new Map<string, RelayedContact>();
  /** The partners that cannot relay contacts. Each stands for the whole cluster, because nothing better is known. */
  readonly #unable = new Set<string>();
  /** On a site, the age of its hub's data when the site last asked. */
  hubAgeMs = 0;

  get synced(): DirectContacts {
    return this.#synced;
  }

  observeSync(node: string, moment: Moment): void {
    const before = this.#synced.get(node);
    if (before === undefined || before.monotonicMs <= moment.monotonicMs) this.#synced.set(node, moment);
  }

  /**
   * Adopts a partner's contacts. Their ages count from the time of the request, so that a contact never becomes more
   * recent by travelling in a circle.
   *
   * @param reply `undefined` if the partner cannot relay contacts.
   */
  observeReply(partner: string, reply: ContactsReply | undefined, askedAt: Moment, { others }: Quorum): void {
    this.#unable[reply ? "delete" : "add"](partner);
    for (const { ageMs, node, relays } of reply?.contacts ?? []) {
      const at = shiftedBy(askedAt, -ageMs);
      const isNewer = at.monotonicMs > (this.#relayed.get(node)?.at.monotonicMs ?? Number.NEGATIVE_INFINITY);
      if (isNewer && others.includes(node))
        this.#relayed.set(node, { at, relays: Math.min(relays + 1, others.length) });
    }
  }

  /** Returns how long ago this database was last in touch with a partner, and with half of `quorum`. */
  ageMs(direct: DirectContacts, quorum: Quorum, now: Moment): number {
    const directAgeMs = (node: string): number => ageOf(direct.get(node), now);
    const nodeAgeMs = (node: string): number => {
      const relayed = this.#relayed.get(node);
      return Math.min(directAgeMs(node), ageOf(relayed && shiftedBy(relayed.at, relayed.relays * RELAY_MS), now));
    };
    const ages = quorum.others.map(nodeAgeMs).sort((one, other) => one - other);
    const quorumAgeMs = Math.min(ages[contactsNeeded(quorum) - 1] ?? 0, ...[...this.#unable].map(directAgeMs));
    return Math.max(Math.min(...[...direct.keys()].map(directAgeMs)), quorumAgeMs) + this.hubAgeMs;
  }

  /** Lists the most recent contact with each node of `quorum`, for a partner. */
  list(direct: DirectContacts, { others }: Quorum, now: Moment): ContactsReply["contacts"] {
    return others.slice(0, CONTACTS_MAX).flatMap((node) => {
      const relayed = this.#relayed.get(node);
      const [directMs, relayedMs] = [ageOf(direct.get(node), now), ageOf(relayed?.at, now)];
      const ageMs = Math.ceil(Math.min(directMs, relayedMs));
      return Number.isSafeInteger(ageMs)
        ? { node, ageMs, relays: relayedMs < directMs ? (relayed?.relays ?? 0) : 0 }
        : [];
    });
  }
}

const ageOf = (moment: Moment | undefined, now: Moment): number =>
  moment ? Math.max(0, elapsedMs(moment, now)) : Number.POSITIVE_INFINITY;
