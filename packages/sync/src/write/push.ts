import type { SyncRequest, SyncResponse, Write } from "@concordat/client/protocol";
import { actingAs, type Replica, ReplicaError } from "@concordat/replica";
import { tokenOfChange } from "@concordat/replica/sync";
import { SyncProblem } from "../request/sync-problem.js";
import type { UserRights } from "../request/user-rights.js";
import { applyOperations } from "./apply-operations.js";
import { type Finding, Receipts } from "./receipts.js";
import { rejectionOf, SuspectedFork } from "./rejection.js";

/** The maximum number of receipts to read each time the write lock is held. */
const RECEIPTS_AT_ONCE = 200;

/**
 * How far back, in transactions, a node searches for the last transaction that it received from a client. If the node
 * finds none, the client resends all of its retained transactions.
 */
const LOOK_BACK_MAX = 10_000;

export type PushOutcome = Pick<SyncResponse, "last" | "rejected" | "fork">;

export interface PushContext {
  readonly replica: Replica;
  readonly clientsPerUserMax: number;
  readonly replicationTimeoutMs: number;
  readonly signal: AbortSignal;
  /** Reads the user's rights again. */
  readonly authorize: () => Promise<UserRights>;
}

/** Applies the transactions of one request, each exactly once and in order. */
export class Push {
  /** Whether the request has committed anything. */
  hasWritten = false;
  readonly #receipts: Receipts;

  constructor(
    private readonly context: PushContext,
    private readonly request: SyncRequest,
    /** The user's rights. They are read again after each wait. */
    public rights: UserRights,
  ) {
    this.#receipts = new Receipts(request.user, request.client, context.clientsPerUserMax);
  }

  async run(): Promise<PushOutcome> {
    const { replica } = this.context;
    const { token, writes } = this.request;
    // The client may previously have synced with a node that is ahead of this node.
    const isBehind = token !== undefined && !(await this.#covers(token)) && !(await this.#waitFor(token));
    let last = isBehind ? await this.#lastCovered() : this.request.last;
    if (last < this.request.last || writes.length === 0) return { last };

    last = (await replica.transact((transaction) => this.#receipts.lastNoted(transaction, writes))).result ?? last;
    let mayWait = !isBehind;
    for (const write of writes.slice(last - this.request.last)) {
      try {
        let finding = await this.#apply(write, mayWait);
        if (finding.kind === "arriving" && write.operations) {
          await this.#waitFor(tokenOfChange(finding.changeId));
          // Wait only once, because the other node may be down, and further waiting would block the client's queue.
          mayWait = false;
          finding = await this.#apply(write, mayWait);
        }
        if (finding.kind !== "applied") return { last, fork: finding.kind === "forked" ? "certain" : undefined };
      } catch (error) {
        if (error instanceof SuspectedFork) return { last, fork: "suspected" };
        const { code, entry } = rejectionOf(error) ?? {};
        if (code === undefined) throw error;
        return { last, rejected: { code, entry: write.operations?.find(({ uuid }) => uuid === entry)?.uuid } };
      }
      last = write.number;
    }
    return { last };
  }

  /**
   * Applies a transaction unless this node already has it. If `mayWait` is set, a transaction that is still replicating
   * from another node is not applied either.
   */
  async #apply(write: Write, mayWait: boolean): Promise<Finding> {
    if (write.token !== undefined && (await this.#covers(write.token))) return { kind: "applied" };
    const { rights } = this;
    const receipts = this.#receipts;
    const writer = actingAs(this.context.replica, `user ${rights.user}`);
    const { result, changeId } = await writer.transact(async (transaction): Promise<Finding> => {
      const finding = await receipts.find(transaction, write);
      const isDue = finding.kind === "unknown" || (finding.kind === "arriving" && !mayWait);
      if (!isDue || write.operations === undefined) return finding;
      await receipts.record(transaction, write);
      await applyOperations({ transaction, rights, by: receipts.by }, write);
      return { kind: "applied" };
    });
    this.hasWritten ||= changeId !== undefined;
    return result;
  }

  /**
   * Returns the sequence number of the client's last confirmed transaction that this node has. Only the transactions
   * that the client can resend are searched.
   */
  async #lastCovered(): Promise<number> {
    const { floor, last } = this.request;
    const oldest = Math.max(floor, last - LOOK_BACK_MAX);
    for (let from = last; from >= oldest; from -= RECEIPTS_AT_ONCE) {
      const { result } = await this.context.replica.transact(async (transaction) => {
        for (let number = from; number >= oldest && number > from - RECEIPTS_AT_ONCE; number -= 1)
          if (await this.#receipts.isCovered(transaction, number)) return number;
        return undefined;
      });
      if (result !== undefined) return result;
    }
    return floor - 1;
  }

  async #waitFor(token: string): Promise<boolean> {
    const { authorize, replicationTimeoutMs, signal } = this.context;
    const isCovered = await this.#covers(token, replicationTimeoutMs);
    // If the client aborted the wait, that does not mean that the other node is down.
    signal.throwIfAborted();
    this.rights = await authorize();
    return isCovered;
  }

  async #covers(token: string, timeoutMs = 0): Promise<boolean> {
    const { replica, signal } = this.context;
    try {
      return (await replica.waitFor(token, { timeoutMs, signal })).kind === "seen";
    } catch (error) {
      if (!(error instanceof ReplicaError && error.code === "invalid_token")) throw error;
      throw new SyncProblem("invalid_request", "Invalid sync request. A token is malformed.");
    }
  }
}
