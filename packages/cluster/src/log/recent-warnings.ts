import type { ReportedWarning } from "@concordat/membership";
import type { LogFields, Logger } from "./logger.js";

const EVENTS_MAX = 6;

/**
 * The log events whose messages are known not to contain entry values. Any other message might contain an entry value,
 * for example in a request path or an error message. A new event's message is therefore not reported until the event is
 * listed here.
 */
const QUOTABLE: ReadonlySet<string> = new Set([
  "changes_ahead",
  "changes_restamped",
  "clock_skew",
  "config_caution",
  "discarded_exported",
  "domain_mismatch",
  "fork_healed",
  "forked",
  "key_file_open",
  "partner_certificate_refused",
  "partner_failed",
  "refresh_refused",
  "refresh_required",
  "rollback_detected",
  "server_limit_near",
  "server_uuid_renewed",
  "unwilling",
  "writes_lost",
]);

/**
 * Records the most recent warnings and errors from a log, in the format that a site uses to report them.
 *
 * @internal
 */
export class RecentWarnings {
  readonly #byEvent = new Map<string, { readonly atMs: number; readonly count: number; readonly message: string }>();

  note({ event, code, err }: LogFields, text: string): void {
    const message = QUOTABLE.has(event) ? text : errorCodeOf(code ?? Object(err).code);
    const count = (this.#byEvent.get(event)?.count ?? 0) + 1;
    this.#byEvent.delete(event);
    this.#byEvent.set(event, { atMs: performance.now(), count, message });
    const [oldest = ""] = this.#byEvent.keys();
    if (this.#byEvent.size > EVENTS_MAX) this.#byEvent.delete(oldest);
  }

  /** Returns the warnings, newest first. */
  list(): readonly ReportedWarning[] {
    const nowMs = performance.now();
    return [...this.#byEvent]
      .reverse()
      .map(([event, { atMs, ...rest }]) => ({ event, ageMs: Math.round(nowMs - atMs), ...rest }));
  }

  /** Returns a logger that writes to `logger`, and also records warnings and errors in this list. */
  watching(logger: Logger): Logger {
    const noting =
      (level: "warn" | "error"): Logger["warn"] =>
      ({ event, ...fields }, message) => {
        this.note({ event, ...fields }, message);
        logger[level]({ event, ...fields }, message);
      };
    return {
      debug: logger.debug.bind(logger),
      info: logger.info.bind(logger),
      warn: noting("warn"),
      error: noting("error"),
    };
  }
}

const errorCodeOf = (code: unknown): string => (typeof code === "string" && /^\w{1,64}$/.test(code) ? code : "");
