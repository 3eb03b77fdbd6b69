import { TextError } from "@concordat/config";
import { CommandError, EXIT_CODE } from "@concordat/system";
import { UnclearFile } from "./import-options.js";

/** What keeps a file from having a plan, as a `CommandError`. Other errors stay as they are. */
export const fileRefusal = (file: string, cause: unknown): unknown => {
  if (cause instanceof UnclearFile) {
    const { message, remedy } = cause;
    return new CommandError(`${file}: ${message}`, { exitCode: EXIT_CODE.usage, code: "unreadable", remedy });
  }
  if (!(cause instanceof TextError)) return cause;
  const options = { details: ["nothing was imported"], remedy: remedyOf(cause), cause };
  return new CommandError(`${file}: line ${cause.line} ${cause.message}`, { code: "import_stopped", ...options });
};

/** Names the option for each way in which a text may be meant. */
export const remedyOf = ({ remedy, readings }: TextError): string => {
  const ways = readings.map(
    ([encoding, word]) => `--encoding ${encoding.toLowerCase()}${word && ` for ${JSON.stringify(word)}`}`,
  );
  return ways.length === 0 ? remedy : `say how it is meant: ${ways.join(", ")}`;
};
