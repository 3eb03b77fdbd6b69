import { EXIT_CODE } from "@concordat/system";
import { serverSignals } from "./commands/server-signals.js";
import type { ProgramOptions } from "./program.js";
import { ownStandardOutput } from "./terminal/standard-output.js";

/** The options for running the CLI. */
export type CommandLineOptions = ProgramOptions;

/** Runs the command in `process.argv`, and sets `process.exitCode`. */
export const runCommandLine = async (options: CommandLineOptions): Promise<void> => {
  const args = process.argv.slice(2);
  // Install the signal handlers first, because a service manager may send a signal while the rest of the code loads.
  if (args[0] === "server") serverSignals();

  // Only the owner may access files that this process creates.
  process.umask(0o077);

  if (args[0] === "--root-writer" && process.send !== undefined)
    return (await import("./commands/root-writer-process.js")).runRootWriter(args[1] ?? "");

  ownStandardOutput();
  await runCommand(args, options);
};

/** Runs one command with the streams of this process, and sets `process.exitCode`. */
export const runCommand = async (args: readonly string[], options: CommandLineOptions): Promise<void> => {
  const [{ CommanderError }, { createProgram }] = await Promise.all([import("commander"), import("./program.js")]);
  try {
    await (await createProgram(options, args[0])).parseAsync(args, { from: "user" });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    process.exitCode = error.exitCode === 0 ? EXIT_CODE.ok : EXIT_CODE.usage;
  }
};
