/** Matches TOML strings and comments, whose content must be left unchanged. */
const STRING_OR_COMMENT = String.raw`"""(?:\\[\s\S]|[^\\])*?"""|'''[\s\S]*?'''|"(?:\\.|[^"\\\n])*"|'[^'\n]*'|#[^\n]*`;

/** Matches the special and invisible spaces that are often copied from web pages, as well as strings and comments. */
const SPACES = new RegExp(
  `${STRING_OR_COMMENT}|[\\v\\f\\u00a0\\u2000-\\u200b\\u2028\\u2029\\u202f\\u205f\\u2060\\u3000\\ufeff]`,
  "g",
);

/** Replaces special spaces outside strings and comments with ordinary spaces. Offsets do not change. */
export const withPlainSpaces = (text: string): string =>
  text.replace(SPACES, (found) => (/^["'#]/.test(found) ? found : " "));

const LETTERS = new RegExp(`${STRING_OR_COMMENT}|\\ufffd`, "g");

/** Returns the offset of the first undecodable character that is not in a comment. */
export const lostLetter = (text: string): number | undefined => {
  for (const { 0: found, index } of text.matchAll(LETTERS))
    if (!found.startsWith("#") && found.includes("\ufffd")) return index + found.indexOf("\ufffd");
  return undefined;
};
