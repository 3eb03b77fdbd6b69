import { EXIT_CODE, type ExitCode } from "@concordat/system";
import type { Terminal } from "./terminal.js";

/** What a command tells. Data goes to stdout, everything else to stderr. */
export interface Answer {
  /** The data with `--json`, one a line. */
  readonly json: readonly unknown[];
  /** The data without. */
  readonly lines?: readonly string[];
  /** Only without `--json`. */
  readonly says?: readonly string[];
  /** In both cases. */
  readonly notes?: readonly string[];
  /** Default: `ok`. */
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
