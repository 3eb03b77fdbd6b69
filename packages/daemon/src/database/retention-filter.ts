import type { RetentionConfig } from "@concordat/config";
import { FilterError, filterCondition, parseFilter } from "@concordat/http-api/filter";
import type { FilterCondition } from "@concordat/replica";
import { CommandError, EXIT_CODE } from "@concordat/system";

/** Parses the filter of a retention rule. Throws a `CommandError` if the filter is invalid. */
export const retentionFilter = ({ filter, kind }: RetentionConfig): FilterCondition | undefined => {
  try {
    return filter === undefined ? undefined : filterCondition(parseFilter(filter));
  } catch (cause) {
    if (!(cause instanceof FilterError)) throw cause;
    throw new CommandError(`Invalid filter in [retention.${kind}]: ${cause.message}`, {
      exitCode: EXIT_CODE.badConfiguration,
      code: "bad_configuration",
      remedy: `Write a filter such as filter = 'status eq "paid"'.`,
      cause,
    });
  }
};
