/** The spellings of letters on a keyboard that lacks them. */
const SPELLED: Readonly<Record<string, string>> = { ä: "ae", ö: "oe", ü: "ue", å: "aa", ø: "oe" };

/**
 * Returns the form in which a search compares a string: its words without case and accents, separated by single spaces.
 * A string with an umlaut has two forms, such as `muller` and `mueller`.
 *
 * Nodes and devices store these forms, so any change to them needs a new `TEXT_VERSION`.
 */
export const foldedForms = (text: string): string[] => {
  if (!/[^\0-\x7f]/.test(text)) return [inWords(text.toLowerCase())];
  const composed = text.normalize().toLowerCase();
  const spelled = composed.replace(/[äöüåø]/g, (letter) => SPELLED[letter] as string);
  return (spelled === composed ? [text] : [text, spelled]).map((form) => inWords(withPlainLetters(form)));
};

/**
 * Matches spaces and punctuation, and captures them with the letter or digit before them and the digit after them. `#`
 * and `%` are treated like symbols.
 */
const BREAKS = /([\p{L}\d]?)((?:[\s\p{Cc}]|[^\P{P}#%])+)(?=(\d?))/gu;

/** Punctuation inside a number belongs to the number, and so does a leading sign or point. */
const replaceBreak = (whole: string, before: string, separators: string, digit: string): string => {
  if (digit === "") return `${before} `;
  if (/\d/.test(before) && /^\p{P}$/u.test(separators)) return whole;
  if (!/[-.]$/.test(separators)) return `${before} `;
  if (separators.length > 1) return `${before} ${separators.at(-1)}`;
  return before === "" ? whole : `${before} `;
};

/** Words also end where a number meets a letter. */
const BEFORE_OTHER_CLASS = /\d(?=\p{L})|\p{L}(?=\d)/gu;

/** Matches anything that `inWords` could change. Most names and codes have no such part. */
const MAY_BREAK = /[^a-z\d ]|[a-z]\d|\d[a-z]|^ | $| {2}/;

const inWords = (text: string): string =>
  MAY_BREAK.test(text) ? text.replace(BREAKS, replaceBreak).replace(BEFORE_OTHER_CLASS, "$& ").trim() : text;

/** Letters that do not decompose into a base letter and an accent, and the Greek final sigma. */
const LETTERS: Readonly<Record<string, string>> = { ø: "o", ł: "l", đ: "d", æ: "ae", œ: "oe", þ: "th", ı: "i", ς: "σ" };

/**
 * Strip accents only from Latin and Greek letters. In other scripts, such as Devanagari, combining marks are vowels and
 * distinguish words.
 */
const ACCENTED = /([\p{Script=Latin}\p{Script=Greek}])\p{M}+/gu;

/** The apostrophe variants that keyboards and word processors produce. */
const APOSTROPHES = /[‘’‛ʼ´′]/g;

/** The decimal digits of other scripts, and the Arabic separators for decimals and for thousands. */
const NUMERALS = /(?![0-9])[\p{Nd}\u066b\u066c]/gu;

/** The ASCII form of each numeral that has occurred so far. Unicode has fewer than a thousand. */
const ASCII_NUMERALS: Record<string, string> = { "\u066b": ".", "\u066c": "," };

const asciiNumeral = (numeral: string): string => (ASCII_NUMERALS[numeral] ??= String(digitValue(numeral)));

/** Unicode guarantees that the digits of a script are consecutive, from 0 to 9. Two such runs may be adjacent. */
const digitValue = (digit: string): number => {
  const code = digit.codePointAt(0) as number;
  let first = code;
  while (/\p{Nd}/u.test(String.fromCodePoint(first - 1))) first -= 1;
  return (code - first) % 10;
};

const withPlainLetters = (text: string): string =>
  text
    .replace(APOSTROPHES, "'")
    .normalize("NFKD")
    .replace(ACCENTED, "$1")
    .replace(NUMERALS, asciiNumeral)
    .toUpperCase()
    .toLowerCase()
    .normalize("NFC")
    .replace(/[øłđæœþıς]/g, (letter) => LETTERS[letter] as string);
