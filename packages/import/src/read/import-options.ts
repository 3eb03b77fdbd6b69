import type { DecimalSign } from "./local-number.js";

/** What the user says about a file. */
export interface ImportOptions {
  /** Each object holds the attributes themselves. */
  readonly bare?: boolean | undefined;
  /** The member of an object that has the list of rows, and perhaps the member of each row with the attributes. */
  readonly rows?: string | undefined;
  readonly separator?: string | undefined;
  /** The names of the columns of a table that has none. */
  readonly columns?: readonly string[] | undefined;
  /** The columns that stay as they are written. */
  readonly text?: readonly string[] | undefined;
  readonly decimal?: DecimalSign | undefined;
}

/** By attribute. */
export type Schema = Readonly<Record<string, { readonly merge: string; readonly unique?: boolean | undefined }>>;

/** A node's schema, as `GET /v1/schema` returns it. */
export interface NodeSchema {
  readonly attributes: Schema;
  readonly kinds?: Readonly<Record<string, Schema>>;
}

/** The rules for entries of all kinds together. */
export const rulesOfAll = ({ attributes, kinds = {} }: NodeSchema): Schema =>
  Object.assign({}, ...Object.values(kinds), attributes);

/** The remedy where a message says all. */
export const CORRECT = "correct it";

/** A sentence about a file, or about a row of it, that cannot be read before its author says more. */
export class UnclearFile extends Error {
  constructor(
    message: string,
    readonly remedy = CORRECT,
  ) {
    super(message);
  }
}
