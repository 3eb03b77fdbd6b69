import { EXIT_CODE, type ExitCode } from "@concordat/system";
import type { Terminal } from "./terminal.js";

/** The output of a command. Data goes to stdout, and everything else goes to stderr. */
export interface Answer {
  /** The data to print with `--json`, one value per line. */
  readonly json: readonly unknown[];
  /** The data to print without `--json`. */
  readonly lines?: readonly string[];
  /** Messages that are printed only without `--json`. */
  readonly says?: readonly string[];
  /** Messages that are printed with and without `--json`. */
  readonly notes?: readonly string[];
  /** The exit code. Defaults to `EXIT_CODE.ok`. */
  readonly exitCode?: ExitCode;
}

export const tell = async (
  terminal: Terminal,
  { json, lines = [], says = [], notes = [], exitCode = EXIT_CODE.ok }: Answer,
): Promise<ExitCode> => {
  for (const line of terminal.json ? json.map((one) => JSON.stringify(one)) : lines) await terminal.print(line);
  for (const line of terminal.json ? notes : [...says, ...notes]) terminal.say(line);
  return exitCode;
};
