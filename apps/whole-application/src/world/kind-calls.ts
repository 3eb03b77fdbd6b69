import type { KindName } from "../model/row.js";

export type Values = Readonly<Record<string, unknown>>;

export interface FoundEntry {
  readonly uuid: string;
  readonly attributes: Values;
}

export interface Page {
  readonly entries: readonly FoundEntry[];
  readonly next?: string;
  readonly previous?: string;
  readonly total?: number;
}

export interface Totals {
  readonly group: Values;
  readonly count: number;
  readonly sum?: number;
  readonly min?: number;
  readonly max?: number;
}

/**
 * The methods of a kind that the test calls on nodes, clients and transactions. The product infers their types from one
 * schema, whereas the test chooses the kind, the attributes and the schema's version at run time.
 */
export interface KindCalls {
  get(uuid: string): Promise<FoundEntry | undefined>;
  query(options?: Values): Promise<Page>;
  first(options: Values): Promise<FoundEntry | undefined>;
  count(where: Values): Promise<number>;
  totals(options: Values): Promise<readonly Totals[]>;
  live(options: Values): AsyncIterable<Page>;
  liveTotals(options: Values): AsyncIterable<readonly Totals[]>;
  create(attributes: Values): Promise<string>;
  modify(uuid: string, changes: Values, options?: { readonly seen: Values }): Promise<void>;
  delete(uuid: string): Promise<void>;
  modifyAll(where: Values, changes: Values, options: { readonly batchSize: number }): Promise<number>;
  deleteAll(where: Values, options: { readonly batchSize: number }): Promise<number>;
  /** Only transactions have this method. */
  expect(uuid: string, values: Values): Promise<void>;
  /** Only nodes have this method. */
  save(attributes: Values): Promise<string>;
  /** Only clients have the methods for files. */
  putFile(uuid: string, attribute: string, file: Blob): Promise<void>;
  getFile(uuid: string, attribute: string): Promise<Blob | undefined>;
  deleteFile(uuid: string, attribute: string): Promise<void>;
}

export type AllKindCalls = Readonly<Record<KindName, KindCalls>>;

/** Returns the kinds of a replica, a client or a transaction. */
export const kindCallsOf = ({ kinds }: { readonly kinds: unknown }): AllKindCalls => kinds as AllKindCalls;
