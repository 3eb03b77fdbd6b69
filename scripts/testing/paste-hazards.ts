/** A pattern that an interactive zsh or bash does not read as its author meant, and the way to avoid the pattern. */
type Rule = readonly [pattern: RegExp, advice: string];

/** The rules for text outside any quotes. */
const UNQUOTED_RULES: readonly Rule[] = [
  [/(?<=^|[\s;&|(])#.*/g, "zsh passes a comment to the command. Move it into the prose."],
  [/\S*(?<!\$)\?\S*/g, "zsh reads ? as a pattern. Quote the argument."],
  [/\S*\[[^\s\]]*\]\S*/g, "zsh reads brackets as a pattern. Quote the argument."],
  // A pattern in a local path, such as deploy/*.service, is meant to be expanded.
  [/(?<!\S)(?![\w~.$/-]*\/[\w.-]*\*)\S*\*\S*/g, "zsh fails if * matches no file. Quote the argument."],
  [/\S*:\/\/\S*&\w\S*/g, "& ends the command. Quote the URL."],
  [
    /(?<!<)<[a-z][\w -]*(?<! )>/gi,
    "The shell reads angle brackets as redirections. Write the placeholder in capitals.",
  ],
  [/(?<!\S)=[^\s=]\S*/g, "zsh looks up a word that starts with = as a program. Quote the argument."],
  [/(?<=(?:^|[;&|]) *|\bfor )(?:path|status)(?==| in )/g, "zsh reserves this variable. Use another name."],
];

/** The rules for text outside single quotes. */
const EXPANDED_RULES: readonly Rule[] = [
  [/(?<!\$)![^\s=(]\S*/g, "The shell reads ! as a reference to its history. Use single quotes."],
  [/\$\w+(?:\[|:[aAcehlPqQrstu&])/g, "zsh reads a subscript or a modifier after the variable. Put its name in braces."],
];

const HERE_DOCUMENT = /(<<-?(['"]?)(\w+)\2.*\n)[\s\S]*?^\s*\3$/gm;
const QUOTED = /\\.|'[^']*'|"(?:\\.|\$\([^()]*\)|[^"\\])*"|(?<=^|\s)#[^\n]*/gs;

/**
 * Lists the parts of a shell script that fail, or mean something else, when the script is pasted into an interactive
 * zsh or bash with default settings. Each item has the offending text and the remedy.
 */
export const findPasteHazards = (script: string): string[] => {
  const commands = script.replace(HERE_DOCUMENT, "$1");
  // A comment is kept whole, so that an apostrophe in it opens no string.
  const withOnly = (kept: RegExp): string => commands.replace(QUOTED, (text) => (kept.test(text) ? text : "_"));
  return [...applyRules(UNQUOTED_RULES, withOnly(/^#/)), ...applyRules(EXPANDED_RULES, withOnly(/^"/))];
};

const applyRules = (rules: readonly Rule[], text: string): string[] =>
  text
    .split("\n")
    .flatMap((line) =>
      rules.flatMap(([pattern, advice]) => (line.match(pattern) ?? []).map((found) => `${found}: ${advice}`)),
    );
