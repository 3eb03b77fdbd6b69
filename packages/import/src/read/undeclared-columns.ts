import { quoted } from "../cell/cell.js";
import type { UndeclaredColumn } from "../write/import-request.js";

/** Describes the undeclared columns, with one clause for each kind. */
export const undeclaredWords = (columns: readonly UndeclaredColumn[]): string[] =>
  [...new Set(columns.map(({ kind }) => kind))].map((kind) => {
    const own = columns.filter((one) => one.kind === kind);
    const names = own.map(({ column, closest }) =>
      closest === undefined ? quoted(column) : `${quoted(column)} (did you mean ${quoted(closest)}?)`,
    );
    const declared = own.find((one) => one.declared?.length)?.declared;
    const noun = own.length === 1 ? "column" : "columns";
    const subject = `the kind ${kind} does not declare the ${noun} ${names.join(", ")}`;
    return declared ? `${subject} (its attributes are ${declared.join(", ")})` : subject;
  });

export const UNDECLARED_REMEDY = "Rename or remove such columns in the file, or declare them as attributes.";
