import {
  deriveEntryUuid,
  keyOfPart,
  type Operation,
  PROTOCOL_LIMITS,
  PROTOCOL_VERSION,
  type SyncRequest,
  type SyncResponse,
  type Write,
} from "@concordat/client/protocol";
import { productsOfSale, type Route, TILL } from "./sample-shop.js";

/** Sends the requests of a till, but keeps no entries. A measurement therefore contains little but the route's work. */
export class ScriptedTill {
  readonly #queued: Write[] = [];
  readonly #tags = new Map<string, SyncRequest["tags"][number]>();
  #last = 0;
  #token: string | undefined;

  /** Prepares `count` more sales. */
  async queue(count: number): Promise<void> {
    for (let left = count; left > 0; left -= 1) {
      const number = this.#last + this.#queued.length + 1;
      this.#queued.push({ number, nonce: number, operations: await operationsOfSale(number) });
    }
  }

  /** Sends the next `count` sales in one request, and reads the changed entries. */
  async send(route: Route, count: number): Promise<void> {
    const request: SyncRequest = {
      version: PROTOCOL_VERSION,
      user: TILL.user,
      client: "scripted",
      last: this.#last,
      floor: 1,
      token: this.#token,
      tags: [...this.#tags.values()],
      writes: this.#queued.splice(0, count),
      waitMs: 0,
      pageBytes: PROTOCOL_LIMITS.pageBytesMax,
    };
    const init = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(request) };
    const response = (await (await route(new Request(TILL.url, init))).json()) as SyncResponse;
    if (response.last !== this.#last + count || response.more)
      throw new Error(`The sync did not complete: ${JSON.stringify({ ...response, parts: undefined })}`);
    this.#last = response.last;
    this.#token = response.token;
    for (const { area, kind, tag } of response.parts) this.#tags.set(keyOfPart([area, kind]), [area, kind, tag]);
  }
}

/** Returns what a client sends for `writeSale`. */
const operationsOfSale = async (number: number): Promise<Operation[]> => {
  const placedAt = new Date(number * 1_000).toISOString();
  const order = await creationOf("order", `${number}`, { area: "north", number, placedAt, cents: 960 });
  const operations = [order];
  for (const product of productsOfSale(number))
    operations.push(await creationOf("line", `${number} ${product}`, { order: order.uuid, product, quantity: 1 }), {
      op: "modify",
      kind: "product",
      uuid: product,
      changes: { stock: { merge: "counter", increment: -1 } },
    });
  return operations;
};

const creationOf = async (kind: string, salt: string, values: Record<string, string | number>): Promise<Operation> => ({
  op: "create",
  kind,
  salt,
  uuid: await deriveEntryUuid(TILL.user, salt),
  changes: Object.fromEntries(Object.entries(values).map(([name, value]) => [name, { merge: "register", value }])),
});
