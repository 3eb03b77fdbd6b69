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
import type { Uuid } from "@concordat/replica";
import { type Route, TILL, writeSale } from "./sample-shop.js";

type Values = Readonly<Record<string, Date | number | string | { readonly increment: number }>>;

interface KindWrites {
  create(values: Values, options?: { readonly uuid: Uuid | undefined }): Promise<Uuid>;
  modify(uuid: Uuid, changes: Values): Promise<unknown>;
}

/** The part of a transaction that a sale uses, whatever the shop's schema is. */
export interface SaleWrites {
  readonly kinds: Readonly<Record<"line" | "order" | "product" | "stock", KindWrites>>;
}

type Sale = (writes: SaleWrites, number: number) => Promise<unknown>;

/** Sends the requests of a till, but keeps no entries. A measurement therefore contains little but the route's work. */
export class ScriptedTill {
  readonly #queued: Write[] = [];
  readonly #tags = new Map<string, SyncRequest["tags"][number]>();
  #last = 0;
  #hasReloaded = false;
  #token: string | undefined;

  constructor(private readonly sale: Sale = (writes, number) => writeSale(writes as never, number)) {}

  /** Prepares `count` more sales. */
  async queue(count: number): Promise<void> {
    for (let left = count; left > 0; left -= 1) {
      const number = this.#last + this.#queued.length + 1;
      this.#queued.push({ number, nonce: number, operations: await operationsOf(this.sale, number) });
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
    if (response.last !== this.#last + count || response.rejected || (response.more && this.#hasReloaded))
      throw new Error(`The sync did not complete: ${JSON.stringify({ ...response, parts: undefined })}`);
    this.#last = response.last;
    this.#token = response.token;
    for (const { area, kind, tag } of response.parts) this.#tags.set(keyOfPart([area, kind]), [area, kind, tag]);
    if (response.more === undefined) return;
    // This till has no entries to compare, so it downloads the parts again. Doing so twice would distort the time.
    this.#hasReloaded = true;
    for (const name of response.more) this.#tags.delete(keyOfPart(name));
    await this.send(route, 0);
  }
}

/** Returns the operations that a client sends for a sale. */
const operationsOf = async (sale: Sale, number: number): Promise<Operation[]> => {
  const operations: Operation[] = [];
  const created = new Map<string, Values>();
  const writesOf = (kind: string): KindWrites => ({
    create: async (values) => {
      const salt = `${number} ${operations.length}`;
      const uuid = await deriveEntryUuid(TILL.user, salt);
      operations.push({ op: "create", kind, salt, uuid, changes: changesOf(values) });
      created.set(uuid, values);
      return uuid as Uuid;
    },
    modify: async (uuid, values) =>
      operations.push({ op: "modify", kind, uuid, changes: changesOf(values, created.get(uuid)) }),
  });
  const kinds = {
    product: writesOf("product"),
    stock: writesOf("stock"),
    order: writesOf("order"),
    line: writesOf("line"),
  };
  await sale({ kinds }, number);
  return operations;
};

/** @param before the values that the same sale has given the entry. */
const changesOf = (values: Values, before: Values = {}): Operation["changes"] =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, changeOf(value, before[name])]));

const changeOf = (value: Values[string], before: Values[string] | undefined): Operation["changes"][string] => {
  if (typeof value === "object" && "increment" in value) return { merge: "counter", ...value };
  return { merge: "register", value: jsonOf(value), ...(before !== undefined && { seen: jsonOf(before) }) };
};

const jsonOf = (value: Values[string]): number | string =>
  value instanceof Date ? value.toISOString() : (value as number | string);
