import { attributesFromJson, type JsonObject } from "@concordat/json";
import type { ModifyOptions, Schema } from "@concordat/replica";
import { filledColumns, isTree, withColumns } from "./cells.js";
import { givenRow, isFromExport, type StoredRow, startingDefault } from "./stored-row.js";

/** Returns the attributes to write for a row that describes a whole entry, and the defaults that complete them. */
export const wholeEntry = (
  schema: Schema,
  row: StoredRow,
  defaults: JsonObject | undefined,
): { readonly attributes: JsonObject; readonly starts: JsonObject } => {
  const written = isFromExport(row) ? row.attributes : givenRow(row).attributes;
  let attributes = row.isPart || row.isDerived ? filledColumns(written, row.isPart) : written;
  let starts: JsonObject = {};
  for (const name in defaults) {
    const [columns, start] = [attributes[name], startingDefault(row, name, schema[name], { defaults })];
    if (start === undefined || !isTree(columns) || Object.keys(start as JsonObject).length === 0) continue;
    attributes = { ...attributes, [name]: withColumns(start, columns) };
    starts = { ...starts, [name]: start };
  }
  return { attributes, starts };
};

/**
 * Returns the option with which a write transforms each of a row's values exactly once. `storedRow` has already
 * converted the values of an export.
 *
 * @param starts the defaults from which the row's objects were completed.
 */
export const transformFor = (row: StoredRow, starts: JsonObject): ModifyOptions["transform"] => {
  if (isFromExport(row)) return "none";
  return Object.keys(starts).length > 0 ? { basis: attributesFromJson(starts, "") } : undefined;
};
