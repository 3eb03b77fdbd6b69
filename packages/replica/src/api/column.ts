/** The purpose of a column. A column is a set of index rows for one attribute of one kind. */
export type ColumnUse = "member" | "index" | "ordered" | "unique" | "reference" | "compound";

/** Each column name starts with a control character, so that it cannot collide with the name of an attribute. */
const USES = {
  member: "\u0001",
  index: "\u0002",
  ordered: "\u0003",
  unique: "\u0004",
  reference: "\u0005",
  compound: "\u0006",
} as const;

/**
 * Returns the name of the column that holds the index rows of `attribute` in one kind. The `member` column has no
 * attribute: it has the value `true` for every entry of the kind.
 */
export const columnName = (use: ColumnUse, kind: string, attribute = ""): string =>
  `${USES[use]}${kind}${attribute === "" ? "" : `\0${attribute}`}`;

export const isColumn = (name: string): boolean => name < "\u0007" && name >= "\u0001";

export const isColumnOf = (use: ColumnUse, name: string): boolean => name.startsWith(USES[use]);

/** Splits a column name into its kind and its attribute. */
export const pairOfColumn = (name: string): readonly [kind: string, attribute: string] => {
  const end = name.indexOf("\0");
  return [name.slice(1, end), name.slice(end + 1)];
};
