import { type Log, type LogFields, SILENT_LOG } from "../api/ports.js";
import type { LinkState } from "../api/replica-status.js";
import { emitWarning } from "./system-ports.js";

/** Creates the log of an application that has none. It prints each warning and error once, as a process warning. */
export const createDefaultLog = (): Log => {
  const printed = new Set<string>();
  const print: Log["warn"] = (event, message, fields = {}) => {
    if (isAboutOfflinePartner(event, fields)) return;
    const { code, error, err = error, kind, origin, remedy, state } = fields;
    // The message cannot identify a problem, because it may contain a time or a count.
    const problem = [event, origin, kind, state, code].join(" ");
    if (printed.has(problem)) return;
    printed.add(problem);
    const detail = err instanceof Error ? err.message : remedy;
    emitWarning(event, message, typeof detail === "string" && !message.includes(detail) ? detail : undefined);
  };
  return { ...SILENT_LOG, warn: print, error: print };
};

const OFFLINE_STATES: ReadonlySet<unknown> = new Set<LinkState>(["unreachable", "name-not-resolved"]);

/** Working offline or with a paused link is normal, and `status()` reports it. */
const isAboutOfflinePartner = (event: string, { reason, state, waitsFor }: LogFields): boolean =>
  event === "partner_failed"
    ? OFFLINE_STATES.has(state) || reason === "paused-there"
    : event === "retention_stopped" && waitsFor !== undefined;
