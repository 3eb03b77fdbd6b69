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

/**
 * Reads all rows of a file without importing them.
 *
 * @throws CommandError at the first row that cannot be read
 * @internal
 */
export const expectReadable = async (file: string, rows: AsyncIterable<unknown>): Promise<void> => {
  try {
    for await (const _ of rows);
  } catch (error) {
    // An error at line 0 only means that the piped input was too long to be read twice.
    if (!(error instanceof TextError && error.line === 0)) throw fileRefusal(file, error);
  }
};
