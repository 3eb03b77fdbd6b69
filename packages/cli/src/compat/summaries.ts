import type { CommandUnknownOpts as Command } from "@commander-js/extra-typings";

/** The name and description of a command. */
export interface CommandSummary {
  /** The command's name with its arguments, such as `import [options] <file>`. */
  readonly term: string;
  readonly description: string;
}

/**
 * Lists the name and description of each top-level command.
 *
 * @deprecated Use `commandTree`.
 */
export const commandSummaries = (program: Command): CommandSummary[] =>
  program.commands.map((command) => ({
    term: program.createHelp().subcommandTerm(command),
    description: command.description(),
  }));
