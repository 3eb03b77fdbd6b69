import { type Log, SILENT_LOG } from "@concordat/replica";

/** The problems that an application would otherwise learn of only when it has lost data. */
const URGENT: ReadonlySet<string> = new Set(["admin_unavailable", "backup_failed", "files_lost", "identity_missing"]);

/** Creates the log of an application that has none. It emits urgent events as process warnings. */
export const createFallbackLog = (): Log => {
  const emitted = new Set<string>();
  const warn: Log["warn"] = (event, message, { err } = {}) => {
    if (!URGENT.has(event) || emitted.has(event)) return;
    emitted.add(event);
    process.emitWarning(message, { code: event, detail: err instanceof Error ? err.message : undefined });
  };
  return { ...SILENT_LOG, warn, error: warn };
};
