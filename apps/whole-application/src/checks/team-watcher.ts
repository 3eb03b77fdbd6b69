import type { SyncRequest, SyncResponse } from "@concordat/client/protocol";
import { describeRow, type Row } from "../model/row.js";
import { check } from "../model/violation.js";
import { describeWrites, type Write } from "../model/write.js";
import { assignedBy, attributeOf, WriteOrder } from "../model/write-order.js";
import { type ClientRequest, writeOfOperation, writeOfRejected } from "../world/client-messages.js";
import type { RunContext } from "../world/run-context.js";
import type { Tablet } from "../world/tablet.js";
import { type Reply, type RequestWatcher, sendRequest } from "../world/tablet-network.js";
import type { TestNode } from "../world/test-node.js";

const nameOf = (uuid: string, field: string): string => `${attributeOf(field)} of ${uuid}`;

const attributesIn = (writes: readonly Write[]): string[] =>
  writes.flatMap((write) => (write.isCondition ? [] : assignedBy(write).map(([field]) => nameOf(write.uuid, field))));

/** Follows each write of a team by its identity, because the values repeat, and checks that the last write holds. */
export class TeamWatcher {
  /** Whether some tablet may have yet to resend its writes after a restore. */
  isRecovering = false;
  readonly #order = new WriteOrder();
  /** The transactions by their nonce. */
  readonly #sent = new Map<number, readonly Write[]>();
  /** The transactions that a client has sent without their writes, after a rejection. */
  readonly #emptied = new Set<readonly Write[] | undefined>();
  /** The attributes with a write whose order no node can prove. Only they may be reported. */
  readonly #unproven = new Set<string>();
  /** The attributes that a finding or a conflict has named. */
  readonly #reported = new Set<string>();

  constructor(private readonly run: RunContext) {}

  watcherOf({ name }: Tablet): RequestWatcher {
    const watch: RequestWatcher["watch"] = async (node, request, send) => {
      const reply = await send();
      await node.disk.idle();
      const hasCrashed = node.disk.hasCrashed && (await node.recover());
      const answer = hasCrashed && reply.status !== 200 ? await probe(node, request, name) : reply;
      if (answer.status === 200)
        this.#observe(request.sync as SyncRequest, JSON.parse(Buffer.from(answer.body).toString()), name);
      return reply;
    };
    return { watch, checkReply: () => undefined };
  }

  /** Records the execution of a transaction that no node has confirmed before. */
  execute(writes: readonly Write[], author: string, isRetry = false): void {
    if (this.isRecovering || isRetry) for (const name of attributesIn(writes)) this.#unproven.add(name);
    this.#order.execute(writes, author);
  }

  /** Reads what a node reports about the jobs, as its operator would, and checks that it raises no false alarm. */
  async review(node: TestNode, jobs: readonly string[]): Promise<void> {
    const findings = node.db.status().losses?.flatMap(({ unorderedWrites = [] }) => unorderedWrites) ?? [];
    for (const { attribute = "", uuid } of [...findings, ...(await node.reviewConflicts())]) {
      const name = nameOf(uuid, attribute);
      if (!jobs.includes(uuid) || this.#reported.has(name)) continue;
      check(this.#unproven.has(name), "a node raises a false alarm", () => `${name} on ${node.name}`);
      this.run.events.add("team: attributes that a node reports");
      this.#reported.add(name);
    }
  }

  /** Checks a job once all tablets have delivered their writes. */
  checkJob(job: Row, tablets: readonly Tablet[]): void {
    const rejected = tablets
      .flatMap(({ db }) => db.status().rejected)
      .flatMap(({ writes }) => writes.map(writeOfRejected));
    const values = new Map(assignedBy({ fields: job.fields, addedTags: job.tags, removedTags: [] }));
    for (const { author, field, uuid, value, writes } of this.#order.latest().filter((one) => one.uuid === job.uuid)) {
      const name = nameOf(uuid, field);
      const holds = values.get(field) === (value ?? (field === "status" ? "open" : undefined));
      const isTold = this.#reported.has(name) || (this.#emptied.has(writes) && attributesIn(rejected).includes(name));
      check(
        holds || isTold,
        "the last write does not hold",
        () => `${field}=${value ?? "none"} by ${author}, in ${describeRow(job)}`,
      );
      this.run.events.add(holds ? "team: last writes that hold" : "team: last writes that are reported instead");
    }
    const sumOf = (writes: readonly Write[]): number =>
      writes.reduce((sum, { increment, uuid }) => sum + (uuid === job.uuid ? increment : 0), 0);
    const executed = [...this.#sent.values()];
    // A transaction that a node has applied, and that was rejected later, may count once or not at all.
    const [least, most] = [sumOf(executed.filter((one) => !this.#emptied.has(one)).flat()), sumOf(executed.flat())];
    check(
      least <= job.points && job.points <= most,
      "an increment is counted wrongly",
      () => `${describeRow(job)}, expected ${least} to ${most}`,
    );
  }

  #observe({ writes: carried }: SyncRequest, { last, rejected }: SyncResponse, author: string): void {
    for (const { isRetry, nonce, number, operations, token } of carried) {
      if (operations?.length === 0) this.#emptied.add(this.#sent.get(nonce));
      if (!operations?.length || number > last) continue;
      const writes = this.#sent.get(nonce) ?? operations.map(writeOfOperation);
      this.#sent.set(nonce, writes);
      this.run.log(() => `  the node confirms${this.#order.has(writes) ? " again" : ""}: ${describeWrites(writes)}`);
      if (token === undefined) this.execute(writes, author, isRetry);
      else this.run.events.add("team: confirmed transactions that are resent");
    }
    if (rejected) this.run.log(() => `  the node rejects the next transaction: ${JSON.stringify(rejected)}`);
  }
}

/** Asks a node which transactions of a request it has committed before a crash. */
const probe = (node: TestNode, request: ClientRequest, user: string): Promise<Reply> => {
  const writes = request.sync?.writes.map(({ nonce, number }) => ({ nonce, number }));
  return sendRequest(node, { ...request, body: JSON.stringify({ ...request.sync, writes }) }, user);
};
