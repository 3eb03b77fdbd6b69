import { ReplicaError, type ReplicaErrorCode } from "@concordat/replica";
import { StorageError, type StorageErrorCode } from "@concordat/storage";
import { JsonError } from "../value/json-error.js";
import { InvalidValue } from "../value/value-json.js";
import { PROBLEMS, Problem, type ProblemCode } from "./problem.js";

/** Converts any error to a `Problem`. The messages of unknown errors are omitted, because they may contain secrets. */
export const problemOfError = (error: unknown): Problem => {
  if (error instanceof Problem) return error;
  if (error instanceof InvalidValue) return ofValue(error);
  if (error instanceof JsonError) return ofJson(error);
  const code = codeOf(error);
  const { detail, retryAfterS } = OWN_FAILURES[code] ?? { detail: (error as Error).message };
  const headers = retryAfterS ? { "Retry-After": String(retryAfterS) } : {};
  return new Problem(code, detail, { cause: error, headers });
};

/** Maps an error to a problem code. Most replica and storage errors map to a problem code with the same name. */
const codeOf = (error: unknown): ProblemCode => {
  if (DISK_FULL_CODES.has(Object(error).code)) return "storage_full";
  if (!(error instanceof ReplicaError || error instanceof StorageError)) return "internal_error";
  const { code } = error;
  if (Object.hasOwn(PROBLEMS, code)) return code as ProblemCode;
  return RENAMED[code] ?? (error instanceof StorageError ? "storage_failed" : "internal_error");
};

/** The system error codes for a full disk, an exhausted quota, and a file size limit. */
const DISK_FULL_CODES: ReadonlySet<unknown> = new Set(["ENOSPC", "EDQUOT", "EFBIG"]);

const RENAMED: Readonly<Partial<Record<ReplicaErrorCode | StorageErrorCode, ProblemCode>>> = {
  version_mismatch: "precondition_failed",
  unknown_partner: "partner_not_found",
  closed: "shutting_down",
  store_closed: "shutting_down",
  store_full: "storage_full",
  store_corrupt: "database_corrupt",
};

/** The `detail` messages that clients receive for server errors. The original error is written to the log. */
const OWN_FAILURES: Partial<Record<ProblemCode, { readonly detail: string; readonly retryAfterS?: number }>> = {
  internal_error: { detail: "An internal error occurred. Check the node's log for the cause." },
  database_corrupt: {
    detail:
      "This node's database is damaged, so the request cannot be answered until it has been repaired. Use another node, or retry later. `concordat doctor` shows what the repair needs.",
  },
  storage_failed: {
    detail: "A storage operation failed, so the request may not have been applied. Check the node's log for the cause.",
  },
  storage_full: { detail: "Nothing was written. Free up disk space, then retry the request.", retryAfterS: 60 },
  shutting_down: { detail: "Retry the request on another node, or after this node has restarted.", retryAfterS: 5 },
};

const ofValue = (error: InvalidValue): Problem =>
  new Problem("invalid_body", `${error.pointer}: ${error.message}`, {
    cause: error,
    members: { pointer: error.pointer },
  });

const ofJson = (error: JsonError): Problem => {
  const { offset, line, column } = error;
  return new Problem(error.code, error.message, { cause: error, members: { offset, line, column } });
};
