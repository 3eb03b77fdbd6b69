import type { SyncRequest, SyncResponse } from "@concordat/client/protocol";
import type { Uuid } from "@concordat/replica";
import type { TestNode } from "./sync-world.js";

export type Members = Record<string, unknown>;

/** Returns the operations that add to the votes of a task. */
export const voteFor = (uuid: Uuid, increment: unknown): Members[] => [
  { op: "modify", kind: "task", uuid, changes: { votes: { merge: "counter", increment } } },
];

export const votesOn = async ({ db }: TestNode, uuid: Uuid): Promise<number | undefined> =>
  (await db.kinds.task.get(uuid))?.attributes.votes;

/** Returns a request as a client would send it that omits these optional members. */
export const withoutMembers = (request: SyncRequest, ...names: string[]): SyncRequest =>
  JSON.parse(JSON.stringify(request, (name, value: unknown) => (names.includes(name) ? undefined : value)));

/** Sends a handcrafted request as Ann, and returns the body of the response. */
export const ask = async (node: TestNode, members: Members): Promise<SyncResponse> =>
  (await node.post("ann", members)).json() as Promise<SyncResponse>;

/** A minimal client, as somebody might write it in another language. Tests plant mistakes through `overrides`. */
export class PlainClient {
  readonly log: Members[] = [];
  readonly rejected: string[] = [];
  /** Replaces members of every request. */
  overrides: { last?: number; floor?: number; token?: string | undefined } = {};
  last = 0;
  token: string | undefined;

  constructor(public node: TestNode) {}

  /** Queues transactions, and syncs. Returns whether the node has confirmed all transactions. */
  async send(...writes: readonly Members[]): Promise<boolean> {
    for (const write of writes) this.log.push({ number: this.log.length + 1, nonce: this.log.length, ...write });
    for (let round = 0; round < 6; round += 1) {
      const position = { last: this.last, token: this.token, ...this.overrides };
      const { last, more, rejected, token } = await ask(this.node, {
        ...position,
        writes: this.log.slice(position.last),
      });
      if (last === undefined) return false;
      [this.last, this.token] = [last, token];
      if (rejected) {
        this.rejected.push(rejected.code);
        this.log[last] = { ...this.log[last], operations: [], carried: undefined };
      }
      if (last === this.log.length && !more) return true;
    }
    return false;
  }
}
