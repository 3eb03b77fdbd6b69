import { TextError } from "@concordat/config";
import { CommandError, EXIT_CODE } from "@concordat/system";
import { UnclearFile } from "./import-options.js";

/** Converts an error from planning an import to a `CommandError`. Other errors are returned unchanged. */
export const fileRefusal = (file: string, cause: unknown): unknown => {
  if (cause instanceof UnclearFile) {
    const { message, remedy } = cause;
    return new CommandError(`${file}: ${message}.`, { exitCode: EXIT_CODE.usage, code: "unreadable", remedy });
  }
  if (!(cause instanceof TextError)) return cause;
  const options = { details: ["Nothing was imported."], remedy: remedyOf(cause), cause };
  return new CommandError(`${file}: line ${cause.line} ${cause.message}.`, { code: "import_stopped", ...options });
};

/**
 * Returns the remedy for a `TextError`. If several encodings are plausible, it lists the option for each.
 *
 * @internal
 */
export const remedyOf = ({ remedy, readings }: TextError): string => {
  const ways = readings.map(
    ([encoding, word]) => `--encoding ${encoding.toLowerCase()}${word && ` for ${JSON.stringify(word)}`}`,
  );
  return ways.length === 0 ? remedy : `Specify the encoding: ${ways.join(", ")}.`;
};
