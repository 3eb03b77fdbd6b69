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
}

/** The calls of a replica, a client or a transaction, without the types of one particular release. */
export interface KindCalls {
  create(values: Values, options?: { readonly uuid: Uuid }): Promise<Uuid>;
  modify(uuid: Uuid, values: Values): Promise<void>;
  expect(uuid: Uuid, values: Values): Promise<void>;
  delete(uuid: Uuid): Promise<void>;
  get(uuid: Uuid): Promise<{ readonly uuid: Uuid; readonly attributes: Values } | undefined>;
  query(): Promise<{ readonly entries: readonly { readonly uuid: Uuid; readonly attributes: Values }[] }>;
  putFile(uuid: Uuid, name: string, file: File): Promise<void>;
}

export const callsOf = (owner: object, kind: string): KindCalls => Object(owner).kinds[kind];

/** The entries that exist at the start. Those that are not shared belong to one tablet. */
const FIXTURES = {
  card: { kind: "account", isShared: true, values: { cents: 1_000 } },
  till: { kind: "account", isShared: true, values: { cents: 1_000 } },
  sharedOrder: { kind: "order", isShared: true, values: { status: "open" } },
  sharedSale: { kind: "sale", isShared: true, values: { cents: 11 } },
  shift: { kind: "shift", isShared: true, values: { status: "open" } },
  order: { kind: "order", isShared: false, values: { status: "open" } },
  table: { kind: "table", isShared: false, values: { status: "free", seats: 4 } },
  product: { kind: "product", isShared: false, values: { stock: 40, crates: 40, shelf: 40 } },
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
