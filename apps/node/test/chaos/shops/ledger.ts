import { isDeepStrictEqual } from "node:util";

const area = { type: "string", index: true } as const;

export const KINDS = {
  product: { area, revision: { type: "integer" } },
  price: { area, cents: { type: "integer" } },
  stock: { area, sold: { merge: "counter" }, voided: { merge: "counter" } },
  till: { area, transactions: { type: "integer" }, unpaid: { merge: "set", type: "string" } },
  sale: { area, receipt: { type: "string" }, state: { type: "string" }, placedAt: { type: "date", ordered: true } },
  line: { area, sale: { reference: "sale", belongs: "cascade" }, quantity: { type: "integer" } },
} as const;

export type Attributes = Readonly<Record<string, unknown>>;

export interface Row {
  readonly uuid: string;
  readonly attributes: Attributes;
}

/** Returns the text of a receipt. The text names the area, so that a sale can be recognized in any response. */
export const formatReceipt = (areaName: string, seller: string, number: number): string =>
  `Sold in ${areaName} by ${seller}, number ${number}`;

export const findReceiptAreas = (text: string): string[] => text.match(/(?<=Sold in )\S+/g) ?? [];

/** The entries that the tablets and the API writers have written. The ledger never reads from a node. */
export class Ledger {
  /** Whether a retention rule moves the paid sales and their lines to the archive. */
  hasRetention = false;
  readonly #entries = new Map<string, Attributes>();
  readonly #deleted = new Set<string>();

  write(uuid: string, attributes: Attributes): void {
    this.#entries.set(uuid, { ...this.#entries.get(uuid), ...attributes });
  }

  increment(uuid: string, counter: string, amount: number): void {
    this.write(uuid, { [counter]: Number(this.#entries.get(uuid)?.[counter] ?? 0) + amount });
  }

  delete(uuid: string): void {
    this.#entries.delete(uuid);
    this.#deleted.add(uuid);
  }

  /** Returns the entries that remain after retention, in the given areas or in all areas. */
  live(areas?: readonly unknown[]): Row[] {
    return this.#rows.filter(
      ({ attributes, uuid }) => !this.isRemoved(uuid) && (areas?.includes(attributes.area) ?? true),
    );
  }

  archived(): Row[] {
    return this.#rows.filter(({ uuid }) => this.isRemoved(uuid));
  }

  /** Returns whether an entry has been voided, or belongs in the archive. */
  isRemoved(uuid: string): boolean {
    const sale = this.#entries.get(String(this.#entries.get(uuid)?.sale ?? uuid));
    return this.#deleted.has(uuid) || (this.hasRetention && sale?.state === "paid");
  }

  get #rows(): Row[] {
    return [...this.#entries].map(([uuid, attributes]) => ({ uuid, attributes }));
  }
}

const DIFFERENCES_PRINTED = 5;

/** Throws an error that lists the first differences, unless `holder` has exactly the expected entries. */
export const expectRows = (holder: string, actualRows: readonly Row[], expectedRows: readonly Row[]): void => {
  const [actual, expected] = [indexRows(actualRows), indexRows(expectedRows)];
  if (actual.size < actualRows.length) throw new Error(`An entry occurs twice in ${holder}.`);
  const differences = [...new Set([...expected.keys(), ...actual.keys()])]
    .filter((uuid) => !isDeepStrictEqual(actual.get(uuid), expected.get(uuid)))
    .map(
      (uuid) => `\n  ${uuid}: expected ${JSON.stringify(expected.get(uuid))}, got ${JSON.stringify(actual.get(uuid))}`,
    );
  if (differences.length > 0)
    throw new Error(
      `${differences.length} entries differ in ${holder}:${differences.slice(0, DIFFERENCES_PRINTED).join("")}`,
    );
};

export const indexRows = (rows: readonly Row[]): Map<string, Attributes> =>
  new Map(rows.map(({ attributes, uuid }) => [uuid, normalize(attributes)]));

/** Removes the differences between the representations of the client, the HTTP API and DuckDB. */
const normalize = (attributes: Attributes): Attributes =>
  Object.fromEntries(
    Object.entries(attributes).flatMap(([name, value]): [string, unknown][] => {
      if (Array.isArray(value)) return value.length > 0 ? [[name, [...value].sort()]] : [];
      if (value instanceof Date) return [[name, value.toISOString()]];
      return [[name, typeof value === "bigint" ? Number(value) : value]];
    }),
  );
