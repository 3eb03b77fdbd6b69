import { EXIT_CODE_HELP } from "@concordat/system";
import { allCommands, type CommandNode, isRunnable } from "./command-tree.js";

export const commandsPage = (program: CommandNode): string =>
  `${[
    "# Commands",
    "",
    "Every command with its options and an example; `man concordat` has the same. `pnpm generate` writes this page from the",
    "program's help.",
    "",
    "Every command accepts `-c, --config FILE` (default: `CONCORDAT_CONFIG`, or `server.toml`) and `--json`, except those",
    "that need no configuration. Data goes to stdout, messages and progress to stderr. Without a terminal, no command asks",
    "questions.",
    "",
    "```text",
    EXIT_CODE_HELP,
    "```",
    ...allCommands(program).filter(isRunnable).flatMap(commandSection),
  ].join("\n")}\n`;

const commandSection = (node: CommandNode): string[] => [
  "",
  `## concordat ${[node.path.join(" "), ...node.arguments.map(({ term }) => term.replace("<", "\\<"))].join(" ")}`,
  "",
  `${node.description.charAt(0).toUpperCase()}${node.description.slice(1)}.`,
  ...paragraph(node.examples.map((example) => `    ${example}`)),
  ...paragraph([
    ...node.arguments
      .filter(({ description }) => description !== "")
      .map(({ term, description }) => `- \`${term}\`: ${description}`),
    ...node.options
      .filter(({ names }) => !COMMON.has(names.at(-1) ?? ""))
      .map(({ flags, description, choices }) => `- \`${flags}\`: ${description}${choicesOf(choices)}`),
  ]),
];

const paragraph = (lines: readonly string[]): string[] => (lines.length === 0 ? [] : ["", ...lines]);

const COMMON: ReadonlySet<string> = new Set(["--config", "--json", "--help"]);

const choicesOf = (choices: readonly string[]): string => (choices.length === 0 ? "" : ` (${choices.join(", ")})`);
