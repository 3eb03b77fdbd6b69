// This file imports nothing from Node.js, because the web UI also uses it.

/**
 * The type of command-line shell that an operating system uses.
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
  // zsh replaces a word that starts with = by the path of a program.
  if (shell === "posix") return /^(?!=)[\w./@:+=,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
  // npm installs a command as a PowerShell script, and PowerShell removes a bare `--` from a script's arguments.
  if (word === "--") return "'--'";
  // PowerShell splits an option at a dot or a colon, and treats typographic quotes like plain ones.
  return /^(-[\w-]*|[\w./\\][\w./\\:+=-]*)$/.test(word) ? word : `'${word.replace(/['\u2018-\u201b]/g, "$&$&")}'`;
};

/**
 * Formats a program and its arguments as a command for `shell`.
 *
 * In PowerShell, `mv` and `rm` become cmdlets with literal paths. PowerShell's `mv` and `rm` aliases would treat square
 * brackets in a path as a wildcard, and so would miss the file or act on a different file.
 *
 * @internal
 */
export const commandFor = (shell: Shell, argv: readonly string[]): string => {
  const words = argv.map((word) => quoteFor(shell, word));
  if (shell === "posix") return words.join(" ");
  const [program, ...paths] = words;
  if (program === "rm") return `Remove-Item -LiteralPath ${paths.join(", ")}`;
  if (program === "mv") return `Move-Item -LiteralPath ${paths.slice(0, -1).join(", ")} -Destination ${paths.at(-1)}`;
  return words.join(" ");
};

/**
 * Rewrites an example for `shell`. The example is one POSIX command, whose arguments are bare or in single quotes.
 *
 * For PowerShell, a command with a pipe or a redirection is passed to `cmd`. Windows PowerShell has no `<`, and would
 * write the output as UTF-16.
 *
 * @internal
 */
export const exampleFor = (shell: Shell, example: string): string => {
  if (shell === "posix") return example;
  const words = example.match(/(?:'[^']*'|[^\s'])+/g) ?? [];
  if (words.some((word) => /^(?:[<>|]|>>)$/.test(word)))
    return commandFor(shell, ["cmd", "/c", example.replaceAll("'", '"')]);
  const argv = words.map((word) => word.replaceAll("'", ""));
  return commandFor(shell, argv);
};
