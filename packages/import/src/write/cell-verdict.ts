import type { Json } from "@concordat/json";
import { type Base, type Cell, nameOfCell } from "./cells.js";
import { otherReading } from "./typed-row.js";

/** Who has changed a cell that differs: the file alone, somebody here, or both. */
export type Verdict = "taken" | "kept" | "contested";

/** @param keepsEmpty whether an empty cell says nothing, unless the base had a value there */
export const verdictOf = (cell: Cell, base: Base | undefined, keepsEmpty: boolean): Verdict => {
  const [{ file, here }, name] = [cell, nameOfCell(cell)];
  if (base === undefined) return file === undefined && keepsEmpty ? "kept" : "taken";
  if (file !== undefined && base(name, file)) return "kept";
  if (here !== undefined && base(name, here)) return "taken";
  if (file !== undefined && otherForms(file).some((json) => base(name, json))) return "kept";
  if (base(name) || (file !== undefined && here !== undefined)) return "contested";
  return file === undefined ? "kept" : "taken";
};

/** A cell takes the type of what is there, and LDIF has a value as a list once another entry has several. */
const otherForms = (json: Json): readonly Json[] =>
  Array.isArray(json) ? json.slice(0, json.length === 1 ? 1 : 0) : [otherReading(json) ?? json, [json]];

/** A cell of a spreadsheet holds no longer text. */
const CELL_CHARACTERS_MAX = 32_767;

/** Whether a spreadsheet has cut off a text, or another encoding has made question marks of some of its letters. */
export const isSpoilt = ({ file, here }: Cell): boolean => {
  if (typeof file !== "string" || typeof here !== "string") return false;
  if (file.length === CELL_CHARACTERS_MAX && here.startsWith(file)) return true;
  const isLost = (letter: string, own = ""): boolean => letter === own || (letter === "?" && own > "\x7f");
  // A letter beyond 16 bits becomes one mark, or two.
  const isLostOf = (own: readonly string[]): boolean =>
    own.length === file.length && own.every((letter, at) => isLost(file.charAt(at), letter));
  return file.includes("?") && (isLostOf([...here]) || isLostOf(here.split("")));
};
