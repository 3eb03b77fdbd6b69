import type { Cell } from "./cells.js";
import { isDnName, normalizeDn } from "./normalize-dn.js";
import { WITHIN } from "./places.js";
import { isEqual } from "./print.js";

/**
 * Returns whether a row without a kind seems unrelated to the entry that has the same key. A row seems unrelated if
 * only its key matches and it would overwrite several text values. If the row also has different columns, one
 * overwritten text value is enough. Numbers and dates are ignored, because a legitimate update may change all of them.
 *
 * @param had the columns of the previous import, or else the entry's attributes
 * @param isGuess whether the key was guessed rather than specified for this file, in which case one overwritten text
 * value is enough
 */
export const isAboutOthers = (cells: readonly Cell[], had: readonly string[], isGuess = false): boolean => {
  const said = cells.filter(({ file }) => file !== undefined);
  if (said.filter(isSame).length > 1) return false;
  const replaced = said.filter((cell) => cell.here !== undefined && !isSame(cell));
  const words = replaced.filter(({ here }) => typeof here === "string" && /\p{L}{2}/u.test(here)).length;
  const names = new Set(["kind", ...cells.map(({ name }) => name)]);
  const isOtherColumns =
    said.some(({ name }) => !had.includes(name)) && had.some((name) => !names.has(name) && !name.includes(WITHIN));
  return words > (isOtherColumns || isGuess ? 0 : 1);
};

const isSame = ({ name, file, here }: Cell): boolean =>
  isEqual(file, here) || (isDnName(name) && normalizeDn(file ?? null) === normalizeDn(here ?? null));
