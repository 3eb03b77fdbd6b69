import { parseArgs } from "node:util";

/** @type {(message: string) => never} */
export const exitWithUsage = (message) => {
  process.stderr.write(`${message}\n`);
  process.exit(2);
};

/**
 * Parses a command line that has options and names. Exits if an option or a name is unknown.
 *
 * @param {string} noun what a name stands for, such as "suite".
 * @param {string[]} choices
 * @param {import("node:util").ParseArgsConfig["options"]} options
 */
export const parseNames = (noun, choices, options) => {
  try {
    const { values, positionals: names } = parseArgs({ options, allowPositionals: true });
    const unknown = names.find((name) => !choices.includes(name));
    if (unknown !== undefined) throw new Error(`Unknown ${noun} "${unknown}". Choose from: ${choices.join(", ")}`);
    return { values, names };
  } catch (error) {
    return exitWithUsage(error.message);
  }
};
