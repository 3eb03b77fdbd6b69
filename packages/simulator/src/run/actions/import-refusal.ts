import { isOfDisk } from "../../disk/disk-error.js";
import { isNothingToDo } from "../../workload.js";

/**
 * Returns whether an import was rejected for an expected reason. For example, disconnected nodes may have given the
 * same name to two entries.
 */
export const isRefusal = (error: unknown): boolean => {
  const { code, cause = error } = Object(error) as { code?: string; cause?: unknown };
  return code === "invalid_body" || isNothingToDo(cause) || isOfDisk(cause);
};
