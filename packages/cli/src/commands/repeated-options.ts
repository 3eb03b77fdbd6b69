import type { CommandUnknownOpts } from "@commander-js/extra-typings";
import type { Terminal } from "../terminal/terminal.js";

/**
 * Watches the options of a command that take one value. Returns a function that warns about each repeated option.
 *
 * @param collector the parser of the options that may be repeated
 */
export const watchRepeatedOptions = (
  command: CommandUnknownOpts,
  collector?: unknown,
): ((terminal: Terminal) => void) => {
  const valuesByName = new Map<string, readonly string[]>();
  for (const option of command.options.filter(
    ({ required, parseArg, variadic }) => required && !variadic && !(collector && parseArg === collector),
  )) {
    const name = option.name();
    command.on(`option:${name}`, (value: string) => valuesByName.set(name, [...(valuesByName.get(name) ?? []), value]));
  }
  return (terminal) => {
    for (const [name, values] of valuesByName)
      if (values.length > 1)
        terminal.say(
          `warning: --${name} takes one value, but was repeated. Only the last value, ${JSON.stringify(values.at(-1))}, is used.`,
        );
  };
};
