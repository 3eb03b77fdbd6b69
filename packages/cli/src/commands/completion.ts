import type { Command } from "@commander-js/extra-typings";
import { commandTree } from "../reference/command-tree.js";
import { completionScript, SHELLS } from "../reference/shell-completion.js";
import { writeOutput } from "../terminal/standard-output.js";

/**
 * Adds `concordat completion`. The script is generated from the command definitions, so it includes every command that
 * is not hidden.
 */
export const addCompletion = (program: Command): void => {
  program
    .command("completion")
    .description("Print a shell completion script for commands, options and file names.")
    .addArgument(program.createArgument("<shell>", "The shell to generate the script for.").choices(SHELLS))
    .addHelpText("after", "\nExample:\n  concordat completion bash > /etc/bash_completion.d/concordat")
    .action((shell) => writeOutput(completionScript(shell, commandTree(program))));
};
