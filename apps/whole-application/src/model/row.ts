import { Violation } from "./violation.js";

export const KINDS = ["product", "customer", "order", "line", "photo"] as const;

export type KindName = (typeof KINDS)[number];

/** The kind that each child kind belongs to. A child's reference to its parent is named after the parent's kind. */
export const PARENT: Partial<Record<KindName, KindName>> = { line: "order", photo: "line" };

/** The reference attributes of all kinds, with the kinds of their targets. */
export const REFERENCES: Readonly<Record<string, KindName>> = {
  customer: "customer",
  product: "product",
  order: "order",
  line: "line",
  lastOrder: "order",
};

export type Scalar = string | number;

/**
 * Registers and map keys, by stored name. A key of the map `labels` is named like `labels.de`. A date is in milliseconds,
 * and a file is represented by its name.
 */
export type Fields = Readonly<Record<string, Scalar | undefined>>;

/** An entry as the model sees it. */
export interface Row {
  readonly uuid: string;
  readonly kind: KindName;
  readonly fields: Fields;
  /** The elements of the set `tags`, in ascending order. */
  readonly tags: readonly string[];
  /** The value of the counter `points`. */
  readonly points: number;
}

export type Rows = readonly Row[];

export const findRow = (rows: Rows, uuid: Scalar | undefined): Row | undefined => rows.find((row) => row.uuid === uuid);

export const areaOf = (row: Row): string => String(row.fields.area);

export const parentUuidOf = (row: Row): Scalar | undefined => row.fields[PARENT[row.kind] ?? ""];

/** Returns a row followed by its descendants. */
export const familyOf = (rows: Rows, root: Row): Row[] => [
  root,
  ...rows.filter((row) => parentUuidOf(row) === root.uuid).flatMap((child) => familyOf(rows, child)),
];

/** Returns the attribute that determines the area of an entry of this kind. */
export const placementOf = (kind: KindName): string => PARENT[kind] ?? "area";

/** Returns the unique key of a row, if it has one. Numbers are unique per area or parent, and globally for products. */
export const uniqueKeyOf = ({ fields, kind }: Pick<Row, "fields" | "kind">): string | undefined =>
  fields.number === undefined
    ? undefined
    : `${kind} ${fields.number} ${kind === "product" ? "" : fields[placementOf(kind)]}`;

export const isDuplicate = (rows: Rows, row: Row): boolean => {
  const key = uniqueKeyOf(row);
  return key !== undefined && rows.some((other) => other.uuid !== row.uuid && uniqueKeyOf(other) === key);
};

/** Removes the attribute that only the second version of the schema declares. */
export const inFirstVersion = (row: Row): Row =>
  row.fields.channel === undefined ? row : { ...row, fields: { ...row.fields, channel: undefined } };

const NIL_UUID = "00000000-0000-0000-0000-000000000000";

/**
 * Returns a row as it is read through its kind, which has a placeholder for each missing required value. An interrupted
 * pull can deliver a part of an entry.
 */
export const withPlaceholders = (row: Row): Row => {
  const parent = PARENT[row.kind];
  const [name, placeholder] = row.kind === "order" ? ["placedAt", 0] : [parent, NIL_UUID];
  if (name === undefined || row.fields[name] !== undefined) return row;
  return { ...row, fields: { ...row.fields, [name]: placeholder } };
};

const MARKER = /^m\d+x\d+$/;

/** Returns whether a value is a marker, which is a string that is written only once in a run. */
export const isMarker = (value: unknown): value is string => typeof value === "string" && MARKER.test(value);

export const markersOf = ({ fields, tags }: Pick<Row, "fields" | "tags">): string[] => [
  ...Object.values(fields).filter(isMarker),
  ...tags,
];

/** Returns the markers anywhere in a value that the product has returned. */
export const markersIn = (value: unknown): string[] => {
  if (isMarker(value)) return [value];
  return typeof value === "object" && value !== null && !(value instanceof Uint8Array)
    ? Object.values(value).flatMap(markersIn)
    : [];
};

const hasFieldsOf = (row: Row, { fields }: Row): boolean => {
  for (const name in fields) if (fields[name] !== row.fields[name]) return false;
  return true;
};

export const isSameRow = (one: Row | undefined, other: Row | undefined): boolean =>
  one === undefined || other === undefined
    ? one === other
    : one.uuid === other.uuid &&
      one.kind === other.kind &&
      one.points === other.points &&
      one.tags.join() === other.tags.join() &&
      hasFieldsOf(one, other) &&
      hasFieldsOf(other, one);

export const describeRow = (row: Row | undefined): string =>
  row ? `${row.kind} ${row.uuid} ${JSON.stringify({ ...row.fields, tags: row.tags, points: row.points })}` : "nothing";

/** Describes the first difference between two lists of rows, in any order. Returns `undefined` if there is none. */
export const differenceOf = (found: Rows, expected: Rows): string | undefined => {
  for (const { uuid } of [...found, ...expected]) {
    const [is, should] = [findRow(found, uuid), findRow(expected, uuid)];
    if (!isSameRow(is, should)) return `found ${describeRow(is)}, expected ${describeRow(should)}`;
  }
  return found.length === expected.length ? undefined : `found ${found.length} rows, expected ${expected.length}`;
};

export const checkRows = (found: Rows, expected: Rows, rule: string, subject: string): void => {
  const difference = differenceOf(found, expected);
  if (difference !== undefined) throw new Violation(rule, `${subject}: ${difference}`);
};
