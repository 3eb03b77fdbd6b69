import { type Origin, parseNodeName, parseOrigin } from "@concordat/config";
import { CommandError, EXIT_CODE } from "@concordat/system";

/** The command does not take such an option or argument. */
export const usageError = (message: string, remedy?: string): CommandError =>
  new CommandError(message, { exitCode: EXIT_CODE.usage, code: "usage", remedy });

/** Reads the origin of a partner, or the name of a caller. @throws CommandError */
export const typedPartner = (text: string): Origin => {
  const parsed = parseNodeName(text);
  return parsed.ok ? parsed.origin : typedOrigin(text);
};

/** Reads `repl://host:port`. @throws CommandError @param option if the text is its value */
export const typedOrigin = (text: string, option = ""): Origin => {
  const parsed = parseOrigin(text);
  if (parsed.ok) return parsed.origin;
  throw usageError(`${option && `${option}: `}${text} is not an origin: ${parsed.reason}`);
};
