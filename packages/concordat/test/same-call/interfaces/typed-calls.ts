// A drawn schema has no static type, so the calls that the library and the client share are declared loosely here.

import type { ClientStatus } from "@concordat/client";
import type { Uuid } from "@concordat/replica";
import type { Answer, Call, Query, Where } from "../model/calls.js";
import type { KindName } from "../model/schema.js";
import { canonical, isPlainObject, type Values } from "../model/values.js";
import type { Product } from "../product.js";
import { changesFor } from "../product.js";

export interface Entry {
  readonly uuid: Uuid;
  readonly attributes: Values;
  readonly unread?: Values;
  readonly included?: Readonly<Record<string, Entry | readonly Entry[] | undefined>>;
}

export interface Page {
  readonly entries: readonly Entry[];
  readonly total?: number;
  readonly next?: string;
  readonly previous?: string;
}

export type TotalsRows = readonly { readonly group: Values; readonly count: number; readonly sum: number }[];

export interface Kind {
  create(values: unknown, options?: object): Promise<Uuid>;
  put(uuid: unknown, values: unknown): Promise<unknown>;
  save(values: unknown, options?: object): Promise<Uuid>;
  modify(uuid: unknown, changes: unknown, options?: object): Promise<void>;
  delete(uuid: unknown): Promise<unknown>;
  modifyAll(where: unknown, changes: unknown, options?: object): Promise<number>;
  deleteAll(where: unknown, options?: object): Promise<number>;
  expect(uuid: Uuid, values: Values): Promise<void>;
  get(uuid: Uuid): Promise<Entry | undefined>;
  query(options?: object): Promise<Page>;
  count(where?: Where): Promise<number>;
  totals(options: object): Promise<TotalsRows>;
  live(options: object, signal: AbortSignal): AsyncIterable<Page>;
  liveTotals(options: object, signal: AbortSignal): AsyncIterable<TotalsRows>;
}

export interface HasKinds {
  readonly kinds: Readonly<Record<KindName | "group", Kind>>;
}

export interface Database extends HasKinds {
  transact(callback: (transaction: HasKinds) => Promise<unknown>): Promise<unknown>;
}

export interface Device extends Database {
  newUuid(): Uuid;
  sync(): Promise<unknown>;
  status(): ClientStatus;
  discard(id: unknown): Promise<unknown>;
}

/** Makes a call, and destroys its arguments at once, because the manual promises that the call has copied them. */
export const makeCall = (
  { product }: { readonly product: Product },
  { kinds }: HasKinds,
  call: Call,
): Promise<unknown> => {
  const { by, uuid, values, where } = structuredClone(call);
  const [kind, changes] = [kinds[call.kind], changesFor(product, values)];
  const result = {
    create: () => kind.create(values, { uuid }),
    put: () => kind.put(uuid, values),
    save: () => kind.save(changes, { by }),
    modify: () => kind.modify(uuid, changes),
    delete: () => kind.delete(uuid),
    modifyAll: () => kind.modifyAll(where, changes),
    deleteAll: () => kind.deleteAll(where),
  }[call.method]();
  destroy([values, changes, where]);
  return result;
};

export const destroy = (value: unknown): void => {
  if (value instanceof Uint8Array) value.fill(7);
  if (value instanceof Date) value.setTime(7);
  if (!Array.isArray(value) && !isPlainObject(value)) return;
  for (const [key, member] of Object.entries(value)) {
    destroy(member);
    Reflect.deleteProperty(value, key);
  }
};

export const askKind = async (kind: Kind, { include, limit, order, selection, totals }: Query): Promise<Answer> => {
  const options = { ...selection, ...order, limit };
  const withIncludes = { ...options, ...(include && { include: { [include]: true } }) };
  let page = await kind.query({ ...withIncludes, total: true });
  const { total } = page;
  const forwards = [...page.entries];
  while (page.next) {
    page = await kind.query({ ...withIncludes, after: page.next });
    forwards.push(...page.entries);
  }
  const backwards = [...page.entries];
  while (page.previous) {
    page = await kind.query({ ...options, before: page.previous });
    backwards.unshift(...page.entries);
  }
  const includedBy = ({ included }: Entry): Uuid[] => uuidsOf([included?.[include ?? ""] ?? []].flat()).sort();
  return {
    uuids: uuidsOf(forwards),
    uuidsBackwards: uuidsOf(backwards),
    total: total as number,
    ...(selection.search === undefined && { count: await kind.count(selection.where) }),
    groups: groupsOf(await kind.totals({ ...selection, ...totals }), totals.by),
    included: Object.fromEntries(forwards.map((entry) => [entry.uuid, includedBy(entry)])),
  };
};

export const uuidsOf = (entries: readonly Entry[]): Uuid[] => entries.map(({ uuid }) => uuid);

export const groupsOf = (rows: TotalsRows, by: string): Values =>
  Object.fromEntries(rows.map(({ count, group, sum }) => [canonical(group[by]), { count, sum }]));
