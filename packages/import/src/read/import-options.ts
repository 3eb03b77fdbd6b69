import { mapMembers } from "@concordat/json";
import type { DecimalSign } from "../cell/local-number.js";

/** The user-supplied options that describe a file's format. */
export interface ImportOptions {
  /** The kind of every row. `false` confirms that new entries should be created without a kind. */
  readonly kind?: string | false | undefined;
  /** Whether each JSON object holds the attributes directly, without an `attributes` wrapper. */
  readonly bare?: boolean | undefined;
  /**
   * The dotted path of the array of rows, optionally followed by the property of each row that holds the attributes.
   */
  readonly rows?: string | undefined;
  readonly separator?: string | undefined;
  /** The column names for a CSV file without a header row. */
  readonly columns?: readonly string[] | undefined;
  /** The columns to import as strings. */
  readonly text?: readonly string[] | undefined;
  /** The columns to convert to ISO dates, each with the pattern of its dates, as in `issued=DD/MM/YYYY`. */
  readonly date?: readonly string[] | undefined;
  /** The columns of foreign keys, each with the kind and attribute that it refers to, as in `buyer=customer.number`. */
  readonly reference?: readonly string[] | undefined;
  readonly decimal?: DecimalSign | undefined;
  /** The IANA time zone of the times that have no offset, for attributes of type `date`. */
  readonly timeZone?: string | undefined;
  /**
   * The unquoted CSV cell values that represent a missing value. The defaults are `NULL` and `\N`. A value of the form
   * `parent=0` adds a marker for one column.
   */
  readonly null?: readonly string[] | undefined;
  /** Set for a previous edition, which may lack the columns that `text`, `date` and `reference` name. */
  readonly mayLackColumns?: boolean;
}

/** The schema settings that affect an import, by attribute name. */
export type Schema = Readonly<
  Record<
    string,
    {
      readonly merge: string;
      /** The declared name, if it differs from the stored name. */
      readonly name?: string | undefined;
      readonly unique?: boolean | undefined;
      readonly type?: unknown;
      readonly validate?: unknown;
      /** The type that a validator accepts, if the validator runs in another process. */
      readonly inputType?: string | undefined;
      readonly format?: unknown;
      readonly required?: boolean | undefined;
      /** The attribute's settings in each kind. The empty name has the settings that apply to all kinds. */
      readonly byKind?: ReadonlyMap<string, Schema[string] | undefined>;
    }
  >
>;

/** A node's schema, as returned by `GET /v1/schema`. */
export interface NodeSchema {
  readonly attributes: Schema;
  readonly kinds?: Readonly<Record<string, Schema>>;
}

/**
 * Merges the attribute settings of all kinds into one schema. A renamed attribute is listed under both of its names.
 *
 * @internal
 */
export const rulesOfAll = ({ attributes, kinds: stored = {} }: NodeSchema): Schema => {
  const kinds = mapMembers(stored, (own) => {
    const renamed = Object.values(own).flatMap((rules) => (rules.name === undefined ? [] : [[rules.name, rules]]));
    return { ...Object.fromEntries(renamed), ...own } as Schema;
  });
  return mapMembers(Object.assign({}, ...Object.values(kinds), attributes) as Schema, (rules, name) => {
    const byKind = Object.entries({ ...kinds, "": attributes }).map(([kind, own]) => [kind, own[name]] as const);
    return { ...rules, byKind: new Map(byKind) };
  });
};

/**
 * The default remedy, for errors whose message already explains what is wrong.
 *
 * @internal
 */
export const CORRECT = "Correct the file.";

/**
 * An error for a file or row that cannot be read until the user corrects it or passes more options. The message is a
 * sentence fragment, to be appended to the file name or line number.
 */
export class UnclearFile extends Error {
  constructor(
    message: string,
    readonly remedy = CORRECT,
  ) {
    super(message);
  }
}
