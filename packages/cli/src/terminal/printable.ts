/** Replaces the control characters in untrusted text, which could otherwise manipulate the terminal. */
export const printable = (text: string): string => text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, "�");

/**
 * Matches the escape sequences of `Style`, and all other characters that control a terminal or change the text
 * direction.
 */
const STEERING = /\p{Cc}\[(?:0|1|2|31|32)m|(?![\n\t])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/**
 * Escapes control characters in JSON notation, so that they are visible. Line breaks, tabs and the escape sequences of
 * `Style` are kept.
 */
export const shownOnTerminal = (text: string): string =>
  text.replace(STEERING, (found) => (found.startsWith("\u001b[") ? found : escaped(found)));

/** Escapes the first character as UTF-16 code units. */
const escaped = (found: string): string => {
  const [steering = "", ...others] = found;
  const units = Array.from({ length: steering.length }, (_, index) => steering.charCodeAt(index));
  return units.map((unit) => `\\u${unit.toString(16).padStart(4, "0")}`).join("") + others.join("");
};
