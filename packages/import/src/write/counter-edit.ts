import type { Schema } from "@concordat/replica";
import { cellHashOf } from "./cells.js";
import type { ImportRow } from "./import-request.js";
import { isCounter } from "./places.js";

/** A counter in an exported CSV row, with its exported value and the value now in the file. */
export interface CounterEdit {
  readonly name: string;
  /** An identifier for this cell that is the same in every copy of the export. */
  readonly cell: string;
  readonly from: number;
  readonly to: number;
  /** Whether the cell is empty, which counts as 0. */
  readonly isEmpty: boolean;
}

/**
 * Returns the counters in an exported CSV row. The result is empty for exports from version 0.3.0, which do not record
 * counter values.
 */
export const counterEdits = (schema: Schema, { uuid, base, attributes }: ImportRow): readonly CounterEdit[] =>
  Object.entries(base === undefined ? {} : attributes).flatMap(([name, json]) => {
    const to = json ?? 0;
    if (typeof to !== "number" || !isCounter(schema, name)) return [];
    const print = cellHashOf(uuid, name);
    const [, number] = base
      ?.split(" ")
      .find((one) => one.split("=")[0] === print)
      ?.split("=") ?? [print, 0];
    const from = Number(number);
    return Number.isNaN(from) ? [] : { name, cell: cellHashOf(uuid, name, base), from, to, isEmpty: json === null };
  });
