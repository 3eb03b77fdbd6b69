import type { RejectedTransaction } from "@concordat/client";
import type { SyncRequest, SyncResponse } from "@concordat/client/protocol";
import type { Uuid } from "@concordat/replica";
import { describeRow, findRow, type Row, type Rows } from "../model/row.js";
import { check } from "../model/violation.js";
import { describeWrites, type Write } from "../model/write.js";
import { assignedBy, attributeOf, WriteOrder } from "../model/write-order.js";
import { type ClientRequest, writeOfOperation, writeOfRejected, writeOfUpload } from "../world/client-messages.js";
import { scalarOf } from "../world/conversions.js";
import type { Party } from "../world/party.js";
import type { RunContext } from "../world/run-context.js";
import { JOB } from "../world/schema.js";
import type { Tablet } from "../world/tablet.js";
import { type Reply, type RequestWatcher, sendRequest } from "../world/tablet-network.js";
import type { TestNode } from "../world/test-node.js";
import type { Connections } from "./connections.js";
import type { Work } from "./late-work.js";

const nameOf = (uuid: string, field: string): string => `${attributeOf(field)} of ${uuid}`;

const attributesIn = (writes: readonly Write[]): string[] =>
  writes.flatMap((write) => (write.isCondition ? [] : assignedBy(write).map(([field]) => nameOf(write.uuid, field))));

const jsonOf = <T>({ body }: Reply): T => JSON.parse(Buffer.from(body).toString());

/** Follows each write of a team by its identity, because the values repeat, and checks that the last write holds. */
export class TeamWatcher {
  /** Whether some tablet may have yet to resend its writes after a restore. */
  isRecovering = false;
  /** The transactions and uploads, in the order of their first execution. */
  readonly history: Work<Party>[] = [];
  /** The attributes that a finding or a conflict has named, each with the length of `history` at its last report. */
  readonly reported = new Map<string, number>();
  /** How many confirmed transactions the node has confirmed again. */
  resendCount = 0;
  /** Is called with each response to a sync request, before the response reaches its tablet. */
  onResponse: ((tablet: Tablet, response: SyncResponse) => void) | undefined;
  readonly #order = new WriteOrder();
  /** The transactions and uploads by their nonce. */
  readonly #sent = new Map<number, readonly Write[]>();
  /** The transactions that a client has sent without their writes, after a rejection. */
  readonly #emptied = new Set<readonly Write[] | undefined>();
  /** For each transaction, the tokens that each cover exactly one of its executions. */
  readonly #changeTokens = new Map<readonly Write[], readonly string[]>();
  /** The attributes with a write whose order no node can prove. Only they may be reported. */
  readonly #unproven = new Set<string>();
  /** The sets with a change that was resent during a refresh. A node reports them, because a partner is not in sync. */
  readonly #contestedSets = new Set<string>();

  /** @param jobsByUuid has the job of each task, and each job itself. */
  constructor(
    private readonly run: RunContext,
    private readonly connections: Connections,
    private readonly jobsByUuid: ReadonlyMap<string, string>,
  ) {}

  watcherOf(tablet: Tablet): RequestWatcher {
    const watch: RequestWatcher["watch"] = async (node, request, send) => {
      const endedBefore = node.refreshes.ended;
      const reply = await send();
      if (request.sync && node.refreshes.started > endedBefore) this.#contestSets(request.sync);
      // Waiting for the other tablets' commits would change the order in which the executions are recorded.
      if (node.disk.crash) await node.disk.idle();
      const { hasCrashed } = node.disk;
      if (hasCrashed) this.connections.restart = node.recover();
      await this.connections.restart;
      const isInDoubt = hasCrashed && reply.status !== 200;
      if (request.sync === undefined) {
        this.#observeUpload(
          request,
          tablet,
          isInDoubt ? await hasFile(node, request) : "token" in jsonOf<object>(reply),
        );
        return reply;
      }
      const answer = isInDoubt ? await probe(node, request, tablet.name) : reply;
      if (answer.status === 200) this.#observe(request.sync, jsonOf(answer), tablet);
      return reply;
    };
    const checkReply: RequestWatcher["checkReply"] = (_node, { sync }, reply) => {
      if (sync && reply.status === 200) this.onResponse?.(tablet, jsonOf(reply));
    };
    return { watch, checkReply };
  }

  /** Records the execution of a transaction that no node has confirmed before. */
  execute(writes: readonly Write[], author: Party, isRetry = false): void {
    if (this.isRecovering || isRetry) for (const name of attributesIn(writes)) this.#unproven.add(name);
    if (!this.#order.has(writes)) this.history.push({ author, writes });
    this.#order.execute(writes, author.name);
  }

  /** Reads what a node reports about the jobs, as its operator would, and checks that it raises no false alarm. */
  async review(node: TestNode): Promise<void> {
    const findings = node.db.status().losses?.flatMap(({ unorderedWrites = [] }) => unorderedWrites) ?? [];
    for (const { attribute = "", uuid } of [...findings, ...(await node.reviewConflicts())]) {
      const name = nameOf(uuid, attribute);
      if (!this.jobsByUuid.has(uuid)) continue;
      // Such a report says nothing about the order, so it must not excuse a wrong value either.
      const isPrecaution = node.reportsEveryResendOf(attribute) || this.#contestedSets.has(name);
      if (!this.#unproven.has(name) && isPrecaution) continue;
      check(this.#unproven.has(name), "a node raises a false alarm", () => `${name} on ${node.name}`);
      if (!this.reported.has(name)) this.run.events.add("team: attributes that a node reports");
      this.reported.set(name, this.history.length);
    }
  }

  /** Checks the jobs and tasks once all tablets have delivered their writes. */
  async checkRows(node: TestNode, rows: Rows, items: readonly RejectedTransaction[]): Promise<void> {
    const missing = await this.#findMissing(node);
    const rejected = items.flatMap(({ writes }) => writes.map(writeOfRejected));
    const findWork = (op: Write["op"], uuids: readonly string[]): Work<Party>[] =>
      this.history.filter(({ writes }) => writes.some((one) => one.op === op && uuids.includes(one.uuid)));
    for (const [uuid, job] of this.jobsByUuid) {
      const [row, deletions] = [findRow(rows, uuid), findWork("delete", [uuid, job])];
      if (row === undefined) {
        const isTold = rejected.some((one) => one.op === "create" && [uuid, job].includes(one.uuid));
        check(
          deletions.length > 0 || isTold || findWork("create", [uuid]).length === 0,
          "an entry is lost",
          () => uuid,
        );
        continue;
      }
      const isTold = ({ writes }: Work<Party>): boolean =>
        this.#emptied.has(writes) && rejected.some((one) => one.op === "delete" && [uuid, job].includes(one.uuid));
      check(deletions.every(isTold), "a deleted entry is back", () => describeRow(row));
      check(row.fields.area === findRow(rows, job)?.fields.area, "a task has left its job", () => describeRow(row));
      this.#checkValues(row, attributesIn(rejected));
      this.#checkPoints(row, missing);
    }
  }

  #checkValues(row: Row, rejected: readonly string[]): void {
    const values = new Map(assignedBy({ fields: row.fields, addedTags: row.tags, removedTags: [] }));
    for (const { author, field, uuid, value, writes } of this.#order.latest().filter((one) => one.uuid === row.uuid)) {
      const name = nameOf(uuid, field);
      const holds = values.get(field) === (value ?? (field === "status" ? "open" : undefined));
      // A rejected upload has no number, so the client sends nothing in its place.
      const isRejected = (field === "image" || this.#emptied.has(writes)) && rejected.includes(name);
      // A report excuses no write that was made after the report had ended.
      const isReported = this.history.slice(0, this.reported.get(name) ?? 0).some((one) => one.writes === writes);
      check(
        holds || isRejected || isReported,
        "the last write does not hold",
        () => `${field}=${value ?? "none"} by ${author}, in ${describeRow(row)}`,
      );
      this.run.events.add(holds ? "team: last writes that hold" : "team: last writes that are reported instead");
    }
  }

  /** Returns the rejected transactions, except for those of which an execution has returned to the node. */
  async #findMissing(node: TestNode): Promise<ReadonlySet<unknown>> {
    const missing = new Set(this.#emptied);
    for (const [writes, tokens] of this.#changeTokens)
      for (const token of tokens) if (missing.has(writes) && (await node.covers(token))) missing.delete(writes);
    return missing;
  }

  #checkPoints(row: Row, missing: ReadonlySet<unknown>): void {
    const sumOf = (writes: readonly Write[]): number =>
      writes.reduce((sum, { increment, uuid }) => sum + (uuid === row.uuid ? increment : 0), 0);
    const executed = this.history.map(({ writes }) => writes);
    const expected = sumOf(executed.filter((one) => !missing.has(one)).flat());
    check(
      row.points === expected,
      "an increment is counted wrongly",
      () => `${describeRow(row)}, expected ${expected}`,
    );
  }

  /** Reads only the request, because a refresh can discard a resend before its confirmation, and keep its finding. */
  #contestSets({ writes }: SyncRequest): void {
    const resent = writes.flatMap(({ operations = [], token }) => (token === undefined ? [] : operations));
    for (const { addedTags, removedTags, uuid } of resent.map(writeOfOperation))
      if (addedTags.length + removedTags.length > 0) this.#contestedSets.add(nameOf(uuid, "tags"));
  }

  #observe({ writes: carried }: SyncRequest, { changeTokens, last, rejected }: SyncResponse, tablet: Tablet): void {
    for (const [at, { isRetry, nonce, number, operations, token }] of carried.entries()) {
      if (operations?.length === 0) this.#emptied.add(this.#sent.get(nonce));
      if (!operations?.length || number > last) continue;
      const writes = this.#confirm(nonce, operations.map(writeOfOperation), tablet);
      const changeToken = changeTokens?.[at];
      if (changeToken) this.#changeTokens.set(writes, [...(this.#changeTokens.get(writes) ?? []), changeToken]);
      if (token === undefined) this.execute(writes, tablet, isRetry);
      else {
        this.resendCount += 1;
        this.run.events.add("team: confirmed transactions that are resent");
      }
    }
    if (rejected) this.run.log(() => `  the node rejects a transaction of ${tablet.name}: ${JSON.stringify(rejected)}`);
  }

  #observeUpload(request: ClientRequest, tablet: Tablet, isApplied: boolean): void {
    const query = request.url.searchParams;
    const writes = [{ ...writeOfUpload(request, () => ""), kind: JOB }];
    // A client checks an unconfirmed upload only if an earlier attempt has had no answer.
    if (query.has("check") && !query.has("confirmed"))
      for (const name of attributesIn(writes)) this.#unproven.add(name);
    if (!isApplied) return;
    const first = this.#confirm(Number(query.get("nonce")), writes, tablet);
    if (!query.has("confirmed")) this.execute(first, tablet);
    else if (!query.has("check")) this.run.events.add("team: confirmed uploads that are resent");
  }

  /** Returns the writes as they were first confirmed, which keeps their identity. */
  #confirm(nonce: number, carried: readonly Write[], { name }: Tablet): readonly Write[] {
    const writes = this.#sent.get(nonce) ?? carried;
    this.#sent.set(nonce, writes);
    this.run.log(
      () => `  the node confirms${this.#order.has(writes) ? " again" : ""} to ${name}: ${describeWrites(writes)}`,
    );
    return writes;
  }
}

/** Asks a node which transactions of a request it has committed before a crash. */
const probe = (node: TestNode, request: ClientRequest, user: string): Promise<Reply> => {
  const writes = request.sync?.writes.map(({ nonce, number }) => ({ nonce, number }));
  return sendRequest(node, { ...request, body: JSON.stringify({ ...request.sync, writes }) }, user);
};

/** Returns whether a node has committed an upload or a removal of a file before a crash. */
const hasFile = async ({ db }: TestNode, { url: { searchParams } }: ClientRequest): Promise<boolean> => {
  const entry = await db.get(searchParams.get("entry") as Uuid);
  return entry !== undefined && scalarOf("image", entry.attributes.image) === (searchParams.get("name") ?? undefined);
};
