// This file imports nothing from Node.js, because the web UI also uses it.

/**
 * The shell that users of an operating system type commands into.
 *
 * @internal
 */
export type Shell = "posix" | "powershell";

/**
 * Quotes `word` as one argument for `shell`, if necessary.
 *
 * @internal
 */
export const quoteFor = (shell: Shell, word: string): string => {
  if (shell === "posix") return /^[\w./@:+=,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
  // PowerShell splits an option at a dot or a colon, and treats typographic quotes like plain ones.
  return /^(-[\w-]*|[\w./\\][\w./\\:+=-]*)$/.test(word) ? word : `'${word.replace(/['\u2018-\u201b]/g, "$&$&")}'`;
};
