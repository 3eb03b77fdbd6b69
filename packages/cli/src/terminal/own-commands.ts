import { commandText } from "@concordat/http-api/json";

/**
 * Matches a command of up to three words, with its arguments, at the end of a line such as `To list them, run:
 * concordat token list`.
 */
const COMMAND_AT_END = /(^ *|: )concordat( [a-z][\w-]*){1,3}( (--?[\w-]+( [a-z][\w-]*)?|[^a-z\s]\S*|\S*[:/_\d]\S*))*$/;

const IS_FOR_OTHERS = /\bon (repl:\S+|each of the others): concordat |^ *concordat join cj1_/;

/**
 * Appends this node's `-c` option to a command at the end of `line`, so that the printed command works as shown. A
 * command that already has the option, or that is meant for another node, is left unchanged.
 *
 * @param file the configuration file, or `undefined` if it is in the default location
 */
export const namingFile = (line: string, file: string | undefined): string =>
  file === undefined || line.includes(" -c ") || IS_FOR_OTHERS.test(line) || !COMMAND_AT_END.test(line)
    ? line
    : `${line} ${commandText({ act: "run" }, file)}`;
