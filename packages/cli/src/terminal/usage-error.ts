import { type Origin, parseNodeName, parseOrigin } from "@concordat/config";
import { CommandError, EXIT_CODE } from "@concordat/system";

/** Creates the error for an invalid option or argument. */
export const usageError = (message: string, remedy?: string): CommandError =>
  new CommandError(message, { exitCode: EXIT_CODE.usage, code: "usage", remedy });

/** Parses a partner's origin, or the name of an outbound-only node. Throws a `CommandError` if it is neither. */
export const typedPartner = (text: string): Origin => {
  const parsed = parseNodeName(text);
  return parsed.ok ? parsed.origin : typedOrigin(text);
};

/**
 * Parses `repl://host:port`.
 *
 * @param option the option that supplied the value, for the error message
 * @throws CommandError if the value is not a valid origin
 */
export const typedOrigin = (text: string, option = ""): Origin => {
  const parsed = parseOrigin(text);
  if (parsed.ok) return parsed.origin;
  throw usageError(`${option && `${option}: `}${text} is not a valid origin: ${parsed.reason}.`);
};
