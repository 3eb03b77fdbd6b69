import type { Uuid } from "@concordat/replica";
import type { KindName } from "./schema.js";
import type { Values } from "./values.js";

/** One write, in the terms of the library. */
export interface Call {
  readonly kind: KindName;
  readonly method: "create" | "put" | "save" | "modify" | "delete" | "modifyAll" | "deleteAll";
  /** The entry, except for a bulk write. For `save`, it is known only once the library has answered. */
  readonly uuid?: Uuid | undefined;
  readonly where?: Where;
  readonly values?: Values;
  /** The key of a `save`. */
  readonly by?: string;
}

/** Operands by operator, as in `{ gte: 1 }`. */
export type Condition = Values;

/** Conditions by attribute. The key `or` has a list of alternatives instead. */
export type Where = Readonly<Record<string, Condition | readonly Where[]>>;

/** The options that decide which items match. */
export interface Selection {
  readonly where: Where;
  readonly search?: string;
  readonly searchIn?: readonly string[];
}

export interface Order {
  readonly orderBy?: string;
  readonly reverse?: boolean;
  readonly missing?: "last" | "omit";
}

/** Several reads of the same items: their pages, their number and their totals. */
export interface Query {
  readonly selection: Selection;
  readonly order: Order;
  readonly limit: number;
  readonly totals: { readonly by: string; readonly of: string };
  /** A reference attribute, or `line.item` for the lines of each item. */
  readonly include?: string | undefined;
}

/** The results of a query. An interface omits the results that it does not offer. */
export interface Answer {
  readonly uuids?: readonly string[];
  /** The entries that `previous` finds, starting from the last page. */
  readonly uuidsBackwards?: readonly string[];
  readonly total?: number;
  readonly count?: number;
  /** The count and the sum of each group, by the group's value. */
  readonly groups?: Values;
  /** The count and the sum of each group, sorted. */
  readonly sums?: readonly string[];
  /** The UUIDs of the included entries, by item. */
  readonly included?: Values;
}
