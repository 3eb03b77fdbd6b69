import { PROTOCOL_LIMITS, type Write } from "@concordat/client/protocol";
import { type ChangeId, notesIn, type Transaction, type Uuid } from "@concordat/replica";
import { checkPlaceholder, isOwnSiteChange } from "@concordat/replica/internal";
import { coversChange, type Receipt, readReceipts, tokenOfChange, writeReceipt } from "@concordat/replica/sync";
import type { RepeatedIncrements } from "../../request/received-request.js";
import { SyncProblem } from "../../request/sync-problem.js";
import type { Counter } from "../../write/counter-increments.js";
import { deviceIdOf, hashedUuid } from "../../write/hashed-uuid.js";
import type { Unknowns } from "../../write/running-total.js";
import { assertInvariant } from "../invariant.js";
import type { Refusal } from "./refusal.js";

const DAY_MICROS = 86_400_000_000;

/** How long a node remembers the last transaction of a client that has stopped writing. */
const REMEMBERED_MICROS = 90 * DAY_MICROS;

/** The last transaction of one client that this node has applied. */
interface LastWrite extends Receipt {
  readonly by: string;
  readonly number: number;
  /** Whether a rejection has closed the client's ID. */
  readonly isClosed?: true;
  /** The deleted entries whose increments the client's resends have skipped. */
  readonly skipped?: readonly Uuid[];
  readonly refusal?: Refusal | undefined;
}

interface LocalRecord {
  /** Whether the node has applied another transaction under the same number. */
  readonly hasOther: boolean;
  /** Whether the client's ID is closed. A late request cannot know that. */
  readonly isClosed: boolean;
  readonly skipped: readonly Uuid[] | undefined;
}

type WriteId = Pick<Write, "number" | "nonce">;

/** The status of one transaction on this node. */
export type Finding =
  | { readonly kind: "applied" | "unknown" | "forked" }
  /** The receipt has arrived from another node, but the rest of the transaction may not have. */
  | { readonly kind: "arriving"; readonly changeId: ChangeId };

/**
 * Records which of a client's transactions have been applied. Each record is committed together with the transaction's
 * writes.
 *
 * Each transaction creates a receipt, which is replicated and retained until it is purged. The node that applies a
 * transaction also stores a local record (a note) that marks the transaction as the client's latest. That note is not
 * replicated, and is used if the client reconnects after the receipts have been purged.
 */
export class Receipts {
  /**
   * Identifies the client in counters and local notes. The ID is derived from the user too, so that nobody can
   * impersonate another user's client.
   */
  readonly by: string;
  /** The receipts that this request has found or written, by sequence number. */
  readonly #known = new Map<number, Receipt>();
  #nameOfNote: string | undefined;
  /** The note as each transaction has first read it. */
  readonly #noted = new WeakMap<Transaction, readonly LastWrite[]>();
  /** The receipt that was last named. One transaction needs the same UUID up to three times. */
  #latest: { readonly number: number; readonly client: string; readonly uuid: Uuid } | undefined;

  constructor(
    readonly user: string,
    private readonly client: string,
    private readonly clientsMax: number,
  ) {
    this.by = deviceIdOf(user, client);
  }

  /** The name is hashed on demand, because a long poll never needs it. */
  get #noteName(): string {
    this.#nameOfNote ??= `clients ${hashedUuid("user", this.user)}`;
    return this.#nameOfNote;
  }

  /** Returns the receipts of another client of the same user. */
  ofClient(client: string): Receipts {
    return new Receipts(this.user, client, this.clientsMax);
  }

  /** Returns the names in counters that this node knows to belong to the user's clients. */
  async listIdentities(transaction: Transaction): Promise<string[]> {
    return [this.by, ...(await this.#lastWrites(transaction)).map(({ by }) => by)];
  }

  async find(transaction: Transaction, { number, nonce }: WriteId): Promise<Finding> {
    const all = await readReceipts(transaction, this.#uuidOf(number));
    const own = all.filter((receipt) => receipt.nonce === nonce);
    const covered = own.find(({ changeId }) => coversChange(transaction, changeId));
    if (covered) {
      this.#known.set(number, covered);
      return { kind: "applied" };
    }
    const uncovered = own.find(({ changeId }) => isOwnSiteChange(transaction, changeId)) ?? own[0];
    if (uncovered) return { kind: "arriving", changeId: uncovered.changeId };
    return { kind: all.length > 0 ? "forked" : "unknown" };
  }

  /**
   * Returns a token for exactly the client's transactions up to one that this request has confirmed, if it is known.
   */
  changeTokenOf(number: number): string | null {
    const receipt = this.#known.get(number);
    return receipt && !receipt.isAfterGap ? tokenOfChange(receipt.changeId) : null;
  }

  /** Returns whether a transaction from a cleared store was already applied under its former client ID. */
  async hasFormer(transaction: Transaction, { former, nonce }: Pick<Write, "former" | "nonce">): Promise<boolean> {
    const receipts = former ? await readReceipts(transaction, this.#uuidOf(former.number, former.client)) : [];
    return receipts.some((receipt) => receipt.nonce === nonce);
  }

  /** Returns the sequence number of the last transaction in `writes` that this node has recorded as applied, if any. */
  async lastNoted(transaction: Transaction, writes: readonly WriteId[]): Promise<number | undefined> {
    const last = await this.#lastWrite(transaction);
    const isAmong = writes.some(({ number, nonce }) => number === last?.number && nonce === last.nonce);
    // Restoring a backup keeps the local record of the client's last transaction, but may have undone that transaction.
    if (!last || !isAmong || !coversChange(transaction, last.changeId)) return undefined;
    // The caller skips these transactions, but still needs their change tokens.
    for (const write of writes.filter(({ number }) => number <= last.number))
      if ((await this.find(transaction, write)).kind !== "applied") this.#known.set(write.number, last);
    return last.number;
  }

  /** Returns what the local record says about a transaction and its client. It outlasts the purge of receipts. */
  async readRecord(transaction: Transaction, { number, nonce }: WriteId): Promise<LocalRecord> {
    const last = await this.#lastWrite(transaction);
    const hasOther = last?.number === number && last.nonce !== nonce;
    return { hasOther, isClosed: last?.isClosed === true, skipped: last?.skipped };
  }

  async readRefusal(transaction: Transaction): Promise<Refusal | undefined> {
    return (await this.#lastWrite(transaction))?.refusal;
  }

  /** Returns the receipt with this sequence number, if this node has all writes from its transaction. */
  async findCovered(transaction: Transaction, number: number): Promise<Receipt | undefined> {
    const receipts = await readReceipts(transaction, this.#uuidOf(number));
    return receipts.find(({ changeId }) => coversChange(transaction, changeId));
  }

  /** Returns whether `change` has executed one of the client's transactions before the sequence number `end`. */
  async isEarlierChange(transaction: Transaction, change: ChangeId, end: number): Promise<boolean> {
    // A node executes the transactions in order, and purges the oldest receipts first, which allows a binary search.
    for (let [low, high] = [1, end - 1]; low <= high;) {
      const middle = low + Math.floor((high - low) / 2);
      const changes = (await readReceipts(transaction, this.#uuidOf(middle))).map(({ changeId }) => changeId);
      if (changes.some(({ server, ts }) => server === change.server && ts === change.ts)) return true;
      if (changes.some(({ ts }) => ts > change.ts)) high = middle - 1;
      else low = middle + 1;
    }
    return false;
  }

  /** Returns the latest transaction from `first` to `last` that this node has, or else the one in its local record. */
  async findLatest(transaction: Transaction, first: number, last: number): Promise<LastWrite | undefined> {
    for (let number = last; number >= first; number -= 1) {
      const receipt = await this.findCovered(transaction, number);
      if (receipt) return { ...receipt, by: this.by, number };
    }
    const noted = await this.#lastWrite(transaction);
    return noted && noted.number <= last && coversChange(transaction, noted.changeId) ? noted : undefined;
  }

  /** Returns whether this node can prove that it has all of the client's transactions up to this sequence number. */
  async hasAllUpTo(transaction: Transaction, number: number): Promise<boolean> {
    const noted = (await this.#lastWrites(transaction)).filter((one) => one.by === this.by && one.number >= number);
    const proofs = [...noted, ...(await readReceipts(transaction, this.#uuidOf(number)))];
    return (
      number === 0 || proofs.some(({ changeId, isAfterGap }) => !isAfterGap && coversChange(transaction, changeId))
    );
  }

  /** Writes the receipt of a transaction. `retried` lists the attributes to report after a second execution. */
  async record(
    transaction: Transaction,
    { number, nonce, empty, retried }: WriteId & Pick<Receipt, "empty"> & { readonly retried: Counter[] | undefined },
    { hasGap: isAfterGap, hasRejected }: Unknowns,
    repeated: RepeatedIncrements,
    skipped: readonly Uuid[] | undefined,
  ): Promise<void> {
    assertInvariant(number >= 1 && Number.isSafeInteger(number), "A receipt needs a positive transaction number.");
    const last = await this.#lastWrite(transaction);
    const receipt = { nonce, changeId: transaction.changeId, ...(isAfterGap && { isAfterGap }) };
    const isClosed = hasRejected || last?.isClosed;
    // A late request can reach this far beyond the refused transaction. After that, all of its writes have receipts.
    const refusal = number < (last?.refusal?.number ?? 0) + PROTOCOL_LIMITS.writesMax ? last?.refusal : undefined;
    const own = { by: this.by, number, ...receipt, ...(isClosed && { isClosed }), ...(skipped && { skipped }) };
    await this.#note(transaction, { ...own, refusal }, repeated);
    const marked = empty === undefined ? receipt : { ...receipt, empty };
    await writeReceipt(transaction, this.#uuidOf(number), marked, retried && { user: this.user, attributes: retried });
    this.#known.set(number, receipt);
  }

  /** Reports a loss if a node has applied the transaction that this placeholder replaces. */
  checkPlaceholder(transaction: Transaction, { number, nonce }: WriteId): Promise<void> {
    return checkPlaceholder(transaction, this.#uuidOf(number), { nonce, empty: this.user });
  }

  /** Stores the refusal of a transaction that has no receipt. */
  async recordRefusal(transaction: Transaction, refusal: Refusal): Promise<void> {
    const none = { by: this.by, number: 0, nonce: 0, changeId: transaction.changeId };
    const last = (await this.#lastWrite(transaction)) ?? none;
    if (JSON.stringify(Object(last).refusal) !== JSON.stringify(refusal))
      await this.#note(transaction, { ...last, refusal }, new Map());
  }

  /**
   * @throws SyncProblem `too_many_clients` if the user writes from too many clients. The limit exists because each
   * client leaves a permanent row in every counter that it changes.
   */
  async #note(transaction: Transaction, own: LastWrite, repeated: RepeatedIncrements): Promise<void> {
    const { by, clientsMax } = this;
    const { changeId } = transaction;
    const isYoungerThan = (micros: number) => (one: LastWrite) => one.changeId.ts > changeId.ts - micros;
    const all = await this.#lastWrites(transaction);
    const others = all.filter((one) => one.by !== by).filter(isYoungerThan(REMEMBERED_MICROS));
    // A retry counts under a former ID. If this node does not know that ID, it is one more client of the user.
    for (const former of new Set([...repeated.values()].flat().map((one) => one.by)))
      if (former !== by && !others.some((one) => one.by === former))
        others.unshift({ by: former, number: 0, nonce: 0, changeId });
    if (others.filter(isYoungerThan(DAY_MICROS)).length >= clientsMax)
      throw new SyncProblem(
        "too_many_clients",
        `This user has written from ${clientsMax} other clients within a day. The writes will be sent later.`,
      );
    const latest = [own, ...others].slice(0, clientsMax);
    assertInvariant(new Set(latest.map((one) => one.by)).size === latest.length, "A client has only one last write.");
    notesIn(transaction).write(this.#noteName, JSON.stringify(latest));
  }

  async #lastWrite(transaction: Transaction): Promise<LastWrite | undefined> {
    return (await this.#lastWrites(transaction)).find(({ by }) => by === this.by);
  }

  /** Reads the last writes of the user's clients, newest first. */
  async #lastWrites(transaction: Transaction): Promise<readonly LastWrite[]> {
    const known = this.#noted.get(transaction);
    if (known) return known;
    const [text = "[]"] = await notesIn(transaction).read([this.#noteName]);
    const writes = JSON.parse(text);
    this.#noted.set(transaction, writes);
    return writes;
  }

  #uuidOf(number: number, client = this.client): Uuid {
    if (this.#latest?.number !== number || this.#latest.client !== client)
      this.#latest = { number, client, uuid: hashedUuid("receipt", this.user, client, number) };
    return this.#latest.uuid;
  }
}
