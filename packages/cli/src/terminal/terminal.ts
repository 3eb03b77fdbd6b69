import { starPrivateKeys } from "@concordat/config/internal";
import { allowsColour } from "@concordat/system";
import { namingFile } from "./own-commands.js";
import { shownOnTerminal } from "./printable.js";
import { isTerminal, writeOutput } from "./standard-output.js";

/** The output channels of a command. Data goes to stdout, and everything else goes to stderr. */
export interface Terminal {
  /** Whether `--json` was given, which prints data as JSON and errors as one JSON line on stderr. */
  readonly json: boolean;
  /** Whether the user can answer prompts, which requires stdin and stderr to be terminals. */
  readonly interactive: boolean;
  /** Whether progress can be redrawn in place. */
  readonly drawsProgress: boolean;
  /** The width of a progress line, in characters. */
  readonly columns: number;
  readonly style: Style;
  /** The configuration file, if printed commands need `-c`. */
  readonly configFile?: string | undefined;
  /** Prints a line to stdout, and resolves when stdout can accept more data. */
  print(line: string): Promise<void>;
  write(bytes: Uint8Array): Promise<void>;
  say(line: string): void;
  /** Writes to stderr without a newline, for prompts and progress bars. */
  draw(text: string): void;
}

/** Formats text for stdout. Returns it unchanged if stdout is not a terminal or `NO_COLOR` is set. */
export interface Style {
  bold(text: string): string;
  dim(text: string): string;
  good(text: string): string;
  bad(text: string): string;
  /** The width of the terminal in columns. Absent if stdout is not a terminal. */
  readonly width?: number | undefined;
}

const COLUMNS_DEFAULT = 80;

/**
 * Creates the terminal for this process.
 *
 * @param file the configuration file, if commands in messages need `-c`
 */
export const createTerminal = (json: boolean, file?: string): Terminal => {
  const { env } = process;
  const isShown = isTerminal("stdout");
  return {
    json,
    configFile: file,
    get interactive() {
      return isTerminal("stdin") && isTerminal("stderr");
    },
    get columns() {
      return process.stderr.columns || COLUMNS_DEFAULT;
    },
    get drawsProgress() {
      return isTerminal("stderr") && env.TERM !== "dumb";
    },
    style: {
      ...(isShown && allowsColour(env) ? COLOURED : PLAIN),
      get width() {
        return isShown ? process.stdout.columns || COLUMNS_DEFAULT : undefined;
      },
    },
    print: (line) => writeOutput(`${isShown ? shownOnTerminal(line) : line}\n`),
    write: writeOutput,
    say: (line) => {
      const named = starPrivateKeys(json ? line : namingFile(line, file));
      process.stderr.write(`${isTerminal("stderr") ? shownOnTerminal(named) : named}\n`);
    },
    draw: (text) => void process.stderr.write(text),
  };
};

const sgr = (code: number) => (text: string) => `\u001b[${code}m${text}\u001b[0m`;

const COLOURED: Style = { bold: sgr(1), dim: sgr(2), good: sgr(32), bad: sgr(31) };

const plain = (text: string): string => text;

const PLAIN: Style = { bold: plain, dim: plain, good: plain, bad: plain };
