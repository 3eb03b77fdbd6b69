import { EXIT_CODE_HELP } from "@concordat/system";
import { COMMAND_GROUPS } from "./command-list.js";

/** The one-line description of the program in its help and its manual page. */
export const PROGRAM_DESCRIPTION = "Run and operate a node of Concordat, a multi-writer replicated database.";

/** The minimum width of the name column, so that the groups with short names line up with each other. */
const NAME_COLUMNS_MIN = 18;

/** Returns the text of `concordat --help`. */
export const programHelp = (): string => {
  const groups = Object.entries(COMMAND_GROUPS).map(([title, commands]) =>
    section(title, inColumns(Object.entries(commands).map(([name, { summary }]) => [name, summary]))),
  );
  const [, ...exitCodes] = EXIT_CODE_HELP.split("\n");
  const sections = [
    PROGRAM_DESCRIPTION,
    section("Usage", ["concordat <command> [options]"]),
    ...groups,
    section(
      "Options",
      inColumns([
        ["-h, --help", "Show help"],
        ["-V, --version", "Show the version"],
      ]),
    ),
    section("Examples", ["concordat init --origin repl://localhost:8444", "concordat server", "concordat status"]),
    section(
      "Exit codes",
      exitCodes.map((line) => line.trim()),
    ),
    section("Learn more", ["Run `concordat <command> --help` for a command's options and examples."]),
  ];
  return `${sections.join("\n\n")}\n`;
};

const section = (title: string, lines: readonly string[]): string =>
  [title.toUpperCase(), ...lines.map((line) => `  ${line}`)].join("\n");

const inColumns = (rows: readonly (readonly [name: string, summary: string])[]): string[] => {
  const width = Math.max(NAME_COLUMNS_MIN, ...rows.map(([name]) => name.length));
  return rows.map(([name, summary]) => `${name.padEnd(width)}  ${summary}`);
};
