// The files that a person or another program writes, from "File formats" in docs/reference/import.md.
import type { FileImportResult } from "@concordat/import/file";
import { type Attribute, attributeOf, type KindName } from "../model/schema.js";
import { isPlainObject, leavesOf, type Values } from "../model/values.js";
import { THIS_BUILD } from "../product.js";
import { asReplica, type Node, type World } from "../world.js";
import { hasJsonForm, toJson } from "./json-form.js";

export type Format = "csv" | "json";

interface ImportOptions {
  readonly key?: readonly string[];
  readonly replace?: boolean;
  /** The rows of the last edition, and the counters that the new edition sets. The last release needs neither. */
  readonly since?: { readonly rows: readonly Values[]; readonly counters: readonly string[] } | undefined;
}

/** Returns whether a file can hold a value. An empty cell and `null` mean that there is no value. */
export const fitsFile = (format: Format, attribute: Attribute, value: unknown): boolean => {
  if (value === undefined || value === null || !hasJsonForm(value)) return false;
  if (format === "json") return true;
  if (Array.isArray(value)) return value.length > 0 && leavesOf(value).every(isScalar);
  // Only a declaration tells the string "5" from the number 5.
  if (attribute.typeName === "json") return false;
  return (
    value !== "" && (isScalar(value) || value instanceof Date || (value instanceof Uint8Array && value.length > 0))
  );
};

const isScalar = (value: unknown): boolean => value !== null && typeof value !== "object";

/**
 * Imports rows that all have the same columns. A column is `uuid`, a declared name, or a path such as `a.size`. The
 * file has either the declared or the stored names.
 */
export const importRows = (
  world: World,
  node: Node,
  file: { readonly format: Format; readonly kind: KindName; readonly nameField: "name" | "storedName" },
  rows: readonly Values[],
  options: ImportOptions,
): Promise<FileImportResult> => {
  const { format, kind, nameField } = file;
  const rename = (column: string): string =>
    column === "uuid" ? column : column.replace(/^\w+/, (name) => attributeOf(world.schema, kind, name)[nameField]);
  const write = (name: string, some: readonly Values[]): string => {
    const renamed = some.map((row) =>
      Object.fromEntries(Object.entries(row).map(([column, v]) => [rename(column), v])),
    );
    return world.writeFile(
      `${name}.${format}`,
      format === "csv" ? toCsv(renamed) : JSON.stringify(renamed.map(toJson)),
    );
  };
  const since = world.product === THIS_BUILD ? options.since : undefined;
  // A column whose first string looks like a number needs `--text` if other strings follow.
  const textColumns = Object.values(world.schema[kind])
    .filter(
      ({ merge, name, typeName }) => rows[1]?.[name] !== undefined && typeName === "string" && merge === "register",
    )
    .map((attribute) => attribute[nameField]);
  return world.product.importFile.importFile(asReplica(node), write("rows", rows), {
    kind,
    replace: options.replace,
    ...(since && { previous: write("previous", since.rows), update: since.counters.map(rename) }),
    ...(options.key && { key: options.key.map(rename) }),
    ...(format === "csv" ? { text: textColumns } : { bare: true }),
  });
};

const toCsv = (rows: readonly Values[]): string => {
  const header = Object.keys(rows[0] ?? {});
  return [header, ...rows.map((row) => Object.values(row))]
    .map((cells) => `${cells.map((value) => toCell(value, header.includes("uuid"))).join()}\n`)
    .join("");
};

const toCell = (value: unknown, hasUuids: boolean): string => {
  if (value instanceof Date) return value.toISOString();
  if (value instanceof Uint8Array) return `\\x${Buffer.from(value).toString("hex")}`;
  if (Array.isArray(value) || isPlainObject(value)) return quote(JSON.stringify(toJson(value)));
  if (typeof value !== "string") return String(value);
  // A declared string is stored as it is written. Only a file with UUIDs may use an export's JSON notation for it.
  return quote(hasUuids && value.startsWith("[") ? JSON.stringify(value) : value);
};

const quote = (text: string): string => `"${text.replaceAll('"', '""')}"`;
