import { isDate, textOfDate } from "../../api/date-value.js";
import type { Attributes } from "../../api/entry.js";
import type { QueryOptions } from "../../api/query.js";
import { actualValue } from "../../schema/view/kind-view.js";

/** Accepts attributes with each word in some value, without regard to capitals and accents. */
export const searchTest = (search: string): ((attributes: Attributes) => boolean) => {
  const words = search.split(/\s+/).flatMap((word) => (word === "" ? [] : [spellingsOf(word)]));
  return (attributes) => {
    const texts: string[] = [];
    for (const name of Object.keys(attributes)) addTexts(actualValue(attributes, name) ?? [], texts);
    const text = folded(texts.join("\n"));
    return words.every((spellings) => spellings.some((one) => text.includes(one)));
  };
};

/** `filter`, for entries that a search finds. */
export const searching = (search: string | undefined, filter: QueryOptions["filter"]): QueryOptions["filter"] => {
  if (!search?.trim()) return filter;
  const isFound = searchTest(search);
  return (entry) => isFound(entry.attributes) && (filter?.(entry) ?? true);
};

/** People write 1,234.50 where an entry has 1234.5. */
const spellingsOf = (word: string): readonly string[] => {
  const [point, comma] = [/^-?\d{1,3}(?:[,'’]\d{3})*(?:\.\d+)?$/, /^-?\d{1,3}(?:[.'’]\d{3})*(?:,\d+)?$/];
  const numbers = [
    ...(point.test(word) ? [word.replace(/[,'’]/g, "")] : []),
    ...(comma.test(word) ? [word.replace(/[.'’]/g, "").replace(",", ".")] : []),
  ];
  return [...new Set([folded(word), ...numbers.map((number) => String(Number(number)))])];
};

/** The names in a map are what one reads, too. */
const addTexts = (value: unknown, texts: string[]): void => {
  if (isDate(value)) texts.push(textOfDate(value));
  else if (typeof value !== "object" || value === null) texts.push(String(value));
  else if (!ArrayBuffer.isView(value))
    for (const part of Array.isArray(value) ? value : Object.entries(value).flat()) addTexts(part, texts);
};

/** Letters that no accent makes. */
const LETTERS: Readonly<Record<string, string>> = { ø: "o", ł: "l", đ: "d", æ: "ae", œ: "oe", þ: "th", ı: "i" };

const folded = (text: string): string => {
  // Most texts have no others.
  if (!/[^\0-\x7f]/.test(text)) return text.toLowerCase();
  const plain = text.normalize("NFKD").replace(/\p{M}/gu, "").toUpperCase().toLowerCase();
  return plain.replace(/[øłđæœþı]/g, (letter) => LETTERS[letter] as string);
};
