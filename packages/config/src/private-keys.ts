const AGE_KEY = /(?<=AGE-SECRET-KEY-)(?:PQ-)?1[a-z\d]+/gi;

/** The body of a PEM block, or the long lines of a truncated block. Its line breaks may be escaped or replaced. */
const PEM_KEY =
  /(?<=BEGIN [A-Z ]{0,20}PRIVATE KEY-----)(?:[\w+/=\s\\#\ufffd]+(?=-----END)|(?:(?:[\s\ufffd]|\\+[nr])*[\w+/=]{16,})+)/g;

/**
 * Redacts private keys in the age and PEM formats. Each character is replaced with one asterisk, so that positions stay
 * correct and a line of JSON stays valid.
 */
export const starPrivateKeys = (text: string): string =>
  [AGE_KEY, PEM_KEY].reduce((rest, key) => rest.replace(key, (found) => found.replace(/\S/g, "*")), text);

export const hasPrivateKey = (text: string): boolean => starPrivateKeys(text) !== text;
