import type { Cell } from "./cells.js";
import { WITHIN } from "./places.js";
import { isEqual } from "./print.js";

/**
 * Returns whether a row without a kind seems unrelated to the entry that has the same key. A row seems unrelated if
 * only its key matches and it replaces several text values. One replaced text value is enough if the row also has
 * different columns. Numbers and dates are ignored, because they can all change at once.
 *
 * @param had the columns of the previous import, or else the entry's attributes
 * @param isGuess whether the key was guessed rather than given for this file, in which case one replaced text value is
 * enough
 */
export const isAboutOthers = (cells: readonly Cell[], had: readonly string[], isGuess = false): boolean => {
  const said = cells.filter(({ file }) => file !== undefined);
  if (said.filter(({ file, here }) => isEqual(file, here)).length > 1) return false;
  const replaced = said.filter(({ file, here }) => here !== undefined && !isEqual(file, here));
  const words = replaced.filter(({ here }) => typeof here === "string" && /\p{L}{2}/u.test(here)).length;
  const names = new Set(["kind", ...cells.map(({ name }) => name)]);
  const isOtherColumns =
    said.some(({ name }) => !had.includes(name)) && had.some((name) => !names.has(name) && !name.includes(WITHIN));
  return words > (isOtherColumns || isGuess ? 0 : 1);
};
