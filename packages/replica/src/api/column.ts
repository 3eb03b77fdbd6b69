/** What the rows of a column are for. */
export type ColumnUse = "member" | "index" | "ordered" | "unique" | "reference" | "compound";

/** No attribute of `attributes` begins like a column. */
const USES = {
  member: "\u0001",
  index: "\u0002",
  ordered: "\u0003",
  unique: "\u0004",
  reference: "\u0005",
  compound: "\u0006",
} as const;

/**
 * Names the rows of an attribute in one kind of entries. All entries of the kind show `true` in its column `member`,
 * which has no attribute.
 */
export const columnName = (use: ColumnUse, kind: string, attribute = ""): string =>
  `${USES[use]}${kind}${attribute === "" ? "" : `\0${attribute}`}`;

export const isColumn = (name: string): boolean => name < "\u0007" && name >= "\u0001";

export const isColumnOf = (use: ColumnUse, name: string): boolean => name.startsWith(USES[use]);

/** The kind and the attribute of a column. */
export const pairOfColumn = (name: string): readonly [kind: string, attribute: string] => {
  const end = name.indexOf("\0");
  return [name.slice(1, end), name.slice(end + 1)];
};
