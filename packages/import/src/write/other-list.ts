import type { Cell } from "./cells.js";
import { WITHIN } from "./places.js";
import { isEqual } from "./print.js";

/**
 * Nothing but the key is equal, and the row replaces several words, or one while it has other columns in place of some.
 * Numbers and dates may all change at once.
 *
 * @param had the columns of the last list, or else the attributes of the entry
 * @param isGuess whether nobody has named the key for this list: then one word is enough
 */
export const isAboutOthers = (cells: readonly Cell[], had: readonly string[], isGuess = false): boolean => {
  const said = cells.filter(({ name, file }) => file !== undefined && name !== "kind");
  if (said.filter(({ file, here }) => isEqual(file, here)).length > 1) return false;
  const replaced = said.filter(({ file, here }) => here !== undefined && !isEqual(file, here));
  const words = replaced.filter(({ here }) => typeof here === "string" && /\p{L}{2}/u.test(here)).length;
  const names = new Set(["kind", ...cells.map(({ name }) => name)]);
  const isOtherColumns =
    said.some(({ name }) => !had.includes(name)) && had.some((name) => !names.has(name) && !name.includes(WITHIN));
  return words > (isOtherColumns || isGuess ? 0 : 1);
};
