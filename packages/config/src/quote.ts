import { starPrivateKeys } from "./private-keys.js";

const quotedMax = 60;

/** Quotes a string for an error message. The result is a single line, truncated with "…", with secrets redacted. */
export const quote = (text: string): string => {
  const shown = starSecrets(text);
  return JSON.stringify(shown.length > quotedMax ? `${shown.slice(0, quotedMax - 1)}…` : shown);
};

/**
 * Redacts private keys, passwords and the user names of URLs in text from the file. Each character is replaced with one
 * asterisk, so that column numbers stay correct.
 */
export const starSecrets = (text: string): string => starred(starPasswords(text), /(?<=:\/\/).*(?=@)/g);

/**
 * Redacts passwords and private keys but not user names, so that a help text can show `postgres://user@host/database`.
 */
export const starPasswords = (text: string): string =>
  [
    // A password may contain any character, including @.
    /(?<=\/\/)[^\s/"']*:.*(?=@)/g,
    /(?<=\bpassword\s*=\s*)(?:\\?'(?:[^'\\]|\\.)*'?|[^\s&"']+)/g,
    /(?<=PRIVATE KEY-----).*?(?=-----END|$)/g,
  ].reduce(starred, starPrivateKeys(text));

const starred = (text: string, secret: RegExp): string => text.replace(secret, (found) => "*".repeat(found.length));
