import { type Json, type JsonObject, valueFromJson } from "@concordat/json";
import type { AttributeChange, Schema, Transaction, Uuid } from "@concordat/replica";
import { exceptUnchanged } from "@concordat/replica/portable";
import { storedWhole } from "@concordat/replica/portable/internal";
import { filledColumns, isTree, withColumns } from "./cells.js";
import { givenRow, hasValidator, isFromExport, type StoredRow, startingDefault } from "./stored-row.js";

/** The origin of the values in a write. */
interface ValueSource {
  readonly row: StoredRow;
  readonly schema: Schema;
  /** The defaults from which the row's objects were completed. */
  readonly starts: JsonObject;
}

/** Returns the attributes to write for a row that describes a whole entry, and the defaults that complete them. */
export const wholeEntry = (
  row: StoredRow,
  defaults: JsonObject | undefined,
): { readonly attributes: JsonObject; readonly starts: JsonObject } => {
  const written = isFromExport(row) ? row.attributes : givenRow(row).attributes;
  let attributes = row.isPart || row.isDerived ? filledColumns(written, row.isPart) : written;
  let starts: JsonObject = {};
  for (const name in defaults) {
    const [columns, start] = [attributes[name], startingDefault(row, name, { defaults })];
    if (start === undefined || !isTree(columns) || Object.keys(start as JsonObject).length === 0) continue;
    attributes = { ...attributes, [name]: withColumns(start, columns) };
    starts = { ...starts, [name]: start };
  }
  return { attributes, starts };
};

/**
 * Writes a row's values so that each value is transformed exactly once. The values of an export are already in their
 * stored form, and so are the members that an object has from its default.
 */
export const writeValues = <Values extends Readonly<Record<string, AttributeChange>>>(
  transaction: Transaction,
  uuid: Uuid,
  { row, schema, starts }: ValueSource,
  values: Values,
  write: (values: Values, transform: "none" | undefined) => Promise<unknown>,
): Promise<unknown> => {
  if (isFromExport(row)) return write(values, "none");
  const completed = Object.keys(starts).filter((name) => hasValidator(schema[name]));
  if (completed.length === 0) return write(values, undefined);
  const others = Object.entries(values).filter(([name]) => !completed.includes(name));
  const stored = completed.map((name) => {
    const convert = exceptUnchanged(() => valueFromJson(starts[name] as Json, name), "register");
    return [name, storedWhole(values[name], schema[name], convert)];
  });
  const writeStored = (): Promise<unknown> =>
    transaction.modify(uuid, Object.fromEntries(stored), { transform: "none" });
  return write(Object.fromEntries(others) as Values, undefined).then(writeStored);
};
