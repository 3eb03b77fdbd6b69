import { defineKinds, type Kinds, type Uuid } from "@concordat/replica";

const [text, counter] = [{ type: "string" }, { merge: "counter", default: 0 }] as const;

/**
 * An action writes its ID into `marks`, so that it can be recognized even after a retry has combined it with others.
 */
const shared = { area: { type: "string", index: true }, marks: { merge: "map", default: {} } } as const;

const FIRST = defineKinds({
  account: { ...shared, cents: counter },
  order: { ...shared, status: text },
  table: {
    ...shared,
    status: text,
    note: text,
    visits: counter,
    guests: { merge: "set", default: [] },
    seats: counter,
  },
  sale: { ...shared, cents: { type: "integer" } },
  line: { ...shared, cents: { type: "integer" }, sale: { reference: "sale", belongs: "cascade" } },
  // A tip names its sale in a plain string, so the server cannot tell whether that sale exists.
  tip: { ...shared, cents: { type: "integer" }, receipt: text },
  pantry: { ...shared, cups: counter },
  move: { ...shared, cups: { type: "integer" } },
  board: { ...shared, text },
  product: {
    ...shared,
    stock: counter,
    crates: counter,
    shelf: { type: "integer" },
    tax: { type: "integer", default: 7 },
  },
  shift: { ...shared, status: text },
  folder: { ...shared, shift: { reference: "shift" } },
  report: { ...shared, folder: { reference: "folder", belongs: true }, photo: { type: "file" } },
});

const { stock, ...unchanged } = FIRST.product;

/** The schemas of a café's two releases. The second renames an attribute, and changes a merge type and a default. */
export const RELEASES: readonly [Kinds, Kinds] = [
  FIRST,
  {
    ...FIRST,
    product: {
      ...unchanged,
      left: { ...stock, stored: "stock" },
      shelf: counter,
      tax: { type: "integer", default: 9 },
    },
  },
];

export const PRICE = 30;

export type Values = Readonly<Record<string, unknown>>;

/** One call of an application, with the stored names of the attributes. */
export interface Call {
  readonly op: "create" | "modify" | "delete" | "expect";
  readonly kind: string;
  readonly uuid: Uuid;
  readonly values: Values;
  /** The option `seen` of a `modify`. */
  readonly seen?: Values;
}

/** A call that writes every matching entry. */
export interface BulkCall {
  readonly op: "modifyAll" | "deleteAll";
  readonly kind: string;
  readonly where: Values;
  readonly values: Values;
}

export interface CafeEntry {
  readonly uuid: Uuid;
  readonly attributes: Values;
}

/** The calls of a replica, a client or a transaction, without the types of one particular release. */
export interface KindCalls {
  create(values: Values, options?: { readonly uuid: Uuid }): Promise<Uuid>;
  modify(uuid: Uuid, values: Values, options?: { readonly seen: Values }): Promise<void>;
  modifyAll(where: Values, values: Values): Promise<number>;
  deleteAll(where: Values): Promise<number>;
  expect(uuid: Uuid, values: Values): Promise<void>;
  delete(uuid: Uuid): Promise<void>;
  get(uuid: Uuid): Promise<CafeEntry | undefined>;
  query(options?: { readonly where: Values }): Promise<{ readonly entries: readonly CafeEntry[] }>;
  putFile(uuid: Uuid, name: string, file: File): Promise<void>;
}

export const callsOf = (owner: object, kind: string): KindCalls => Object(owner).kinds[kind];

/** Makes one call in a transaction of a client or of a replica. */
export const makeCall = (transaction: object, call: Call | BulkCall, release: 0 | 1): Promise<unknown> => {
  const calls = callsOf(transaction, call.kind);
  const { stock, ...others } = call.values;
  const values = release === 1 && stock ? { ...others, left: stock } : call.values;
  switch (call.op) {
    case "create":
      return calls.create(values, { uuid: call.uuid });
    case "modify":
      return calls.modify(call.uuid, values, call.seen && { seen: call.seen });
    case "expect":
      return calls.expect(call.uuid, values);
    case "delete":
      return calls.delete(call.uuid);
    case "modifyAll":
      return calls.modifyAll(call.where, values);
    case "deleteAll":
      return calls.deleteAll(call.where);
  }
};

/** The entries that exist at the start. Those that are not shared belong to one tablet. */
const FIXTURES = {
  card: { kind: "account", isShared: true, values: { cents: 1_000 } },
  till: { kind: "account", isShared: true, values: { cents: 1_000 } },
  sharedOrder: { kind: "order", isShared: true, values: { status: "open" } },
  sharedSale: { kind: "sale", isShared: true, values: { cents: 11 } },
  shift: { kind: "shift", isShared: true, values: { status: "open" } },
  bill: { kind: "sale", isShared: true, values: {} },
  pantry: { kind: "pantry", isShared: true, values: { cups: 4 } },
  board: { kind: "board", isShared: true, values: { text: "Welcome" } },
  order: { kind: "order", isShared: false, values: { status: "open" } },
  table: { kind: "table", isShared: false, values: { status: "free", seats: 4 } },
  product: { kind: "product", isShared: false, values: { stock: 40, crates: 40, shelf: 40, tax: 7 } },
  folder: { kind: "folder", isShared: false, values: {} },
  report: { kind: "report", isShared: false, values: {} },
} as const;

export type Fixture = keyof typeof FIXTURES;

const REFERENCES: Partial<Record<Fixture, Fixture>> = { folder: "shift", report: "folder" };

export type Fixtures = Readonly<Record<Fixture, Call>>;

/** Creates those of the `needed` fixtures that a tablet does not share with the `first` tablet. */
export const createFixtures = async (
  transaction: object,
  needed: readonly Fixture[],
  first?: Fixtures,
): Promise<Fixtures> => {
  const created: Partial<Record<Fixture, Call>> = {};
  for (const name of new Set(needed)) {
    const { isShared, kind, values: own } = FIXTURES[name];
    const target = REFERENCES[name];
    const values = { area: "north", ...own, ...(target && { [target]: created[target]?.uuid }) };
    const uuid = first && isShared ? first[name].uuid : await callsOf(transaction, kind).create(values);
    created[name] = { op: "create", kind, uuid, values };
  }
  return created as Fixtures;
};
