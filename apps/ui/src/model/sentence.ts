/** Formats a message as a sentence, with a capital letter and a full stop. */
export const sentence = (text: string): string => withStop(startsWithOrigin(text) ? text : capitalized(text));

export const withStop = (text: string): string => (/[.?!]$/.test(text) ? text : `${text}.`);

/** Formats a code as a heading. For example, `certificate-refused` becomes `Certificate refused`. */
export const headingOf = (code: string): string => capitalized(code.replaceAll("-", " "));

const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Returns whether the text starts with a URL, which must not be capitalised. */
const startsWithOrigin = (text: string): boolean => /^[a-z]+:\/\//.test(text);
