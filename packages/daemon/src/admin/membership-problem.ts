import { Problem } from "@concordat/http-api";
import { MembershipError } from "@concordat/membership";
import { CommandError } from "@concordat/system";

/**
 * Runs a membership change, and throws a `Problem` if the change is rejected or a file cannot be written.
 *
 * @param otherwise the remedy to use if a `CommandError` does not provide its own
 */
export const asProblem = async <T>(
  work: () => Promise<T>,
  otherwise = "Fix the cause, then try again.",
): Promise<T> => {
  try {
    return await work();
  } catch (error) {
    if (error instanceof MembershipError) throw new Problem("membership_refused", error.message, { cause: error });
    if (!(error instanceof CommandError)) throw error;
    throw new Problem("membership_refused", `${error.message} ${error.remedy ?? otherwise}`, { cause: error });
  }
};
