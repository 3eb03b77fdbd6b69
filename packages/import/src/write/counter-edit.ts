import type { Schema } from "@concordat/replica";
import { printOfCell } from "./cells.js";
import type { ImportRow } from "./import-request.js";
import { isCounter } from "./places.js";

/** A counter of an exported table: what it was, and what the file has made of it. */
export interface CounterEdit {
  readonly name: string;
  /** The same for this cell in each copy of the export. */
  readonly cell: string;
  readonly from: number;
  readonly to: number;
}

/** Exports of 0.3.0 have no numbers in their prints, and so no such edits. */
export const counterEdits = (schema: Schema, { uuid, base, attributes }: ImportRow): readonly CounterEdit[] =>
  Object.entries(base === undefined ? {} : attributes).flatMap(([name, to]) => {
    if (typeof to !== "number" || !isCounter(schema, name)) return [];
    const print = printOfCell(uuid, name);
    const [, number] = base
      ?.split(" ")
      .find((one) => one.split("=")[0] === print)
      ?.split("=") ?? [print, 0];
    const from = Number(number);
    return Number.isNaN(from) ? [] : { name, cell: printOfCell(uuid, name, base), from, to };
  });

/** An edit adds once: then the number that it had is the base, unless the counter is as it was exported. */
export const countedFrom = ({ from, to }: CounterEdit, here: number, last = from): number =>
  from === to || from === here ? from : last;
