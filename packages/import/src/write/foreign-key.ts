import type { JsonObject } from "@concordat/json";
import { memberOf, valueAt } from "./cells.js";
import type { ColumnReference, UnmatchedKey } from "./import-request.js";
import { looseText } from "./print.js";

/** Returns the foreign keys in a row's cell. An array has one key for each element. */
export const foreignKeysIn = (attributes: JsonObject, { column }: ColumnReference): string[] =>
  [memberOf(attributes, column)].flat().flatMap((json) => looseText(json) ?? []);

/** Returns the key by which a reference can name this row or entry, if there is one. */
export const targetKeyIn = (attributes: JsonObject, { kind, attribute }: ColumnReference): string | undefined =>
  attributes.kind === kind ? looseText(valueAt(attributes, attribute)) : undefined;

/** Returns the keys to look for, in order. Tools such as pandas write 7 as 7.0 if the column has empty cells. */
export const spellingsOf = (key: string): string[] => [...new Set([key, key.replace(/^(-?\d+)\.0+$/, "$1")])];

export const unmatchedWords = ({ reference: { column, kind, attribute }, key, isAmbiguous }: UnmatchedKey): string =>
  `${column} is ${JSON.stringify(key.slice(0, 60))}, but ${isAmbiguous ? "more than one" : "no"} ${kind} has that ${attribute}.`;
