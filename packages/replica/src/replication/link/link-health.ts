import type { Log } from "../../api/ports.js";
import type { LinkState } from "../../api/replica-status.js";
import type { LinkReport } from "./link-state.js";

/**
 * The link error states that individual entries can cause. A pull can still end in one of these states after it has
 * applied other entries.
 */
const OF_CONTENT: ReadonlySet<LinkState> = new Set(["clock-skew", "duplicate-server-uuid", "protocol-error"]);

/** Tracks the current state of a link. Each problem is logged once, and so is the recovery. */
export class LinkHealth {
  /** The number of failed attempts since the last success. */
  failures = 0;
  /** The total number of problems since the link was created. */
  complaints = 0;
  /** The number of entries that the current attempt has received. */
  taken = 0;
  #explained: LinkReport | undefined;
  /**
   * The states that have been logged since the last recovery. Messages cannot be used for deduplication, because they
   * contain timestamps.
   */
  readonly #logged = new Set<LinkState | "stalled">();
  #takenByLast = 0;

  constructor(
    private readonly origin: string,
    public report: LinkReport,
    private readonly log: Log,
  ) {}

  /**
   * Replaces the current problem's message with an explanation of why an operator must intervene. The explanation is
   * kept until the problem is resolved.
   */
  explain(message: string, remedy: string | undefined, reason?: LinkReport["reason"]): void {
    this.#explained = { state: this.report.state, message, remedy, ...(reason && { reason }) };
    this.report = this.#explained;
  }

  /**
   * Records that a pull is making progress. The link's current problem is not cleared if it could still cause the pull
   * to fail.
   */
  advance(report: LinkReport): void {
    const { state } = this.report;
    const isOver = state === "storage-full" ? this.taken > this.#takenByLast : !OF_CONTENT.has(state);
    if (isOver) this.report = report;
  }

  /** Clears the current problem without logging a recovery. */
  forget(report: LinkReport): void {
    this.report = report;
    this.#explained = undefined;
    this.#logged.clear();
  }

  /** Clears the current problem, and logs the recovery if the problem was logged. */
  recover(report: LinkReport): void {
    const origin = this.origin;
    if (this.#logged.size > 0) this.log.info("partner_recovered", `Back in sync with ${origin}.`, { origin });
    this.forget(report);
  }

  fail(report: LinkReport): void {
    this.failures += 1;
    this.#takenByLast = this.taken;
    this.complain("partner_failed", report);
  }

  /** Records a problem without logging it. */
  observe(report: LinkReport): void {
    this.report = this.#explained?.state === report.state ? this.#explained : report;
  }

  /** Logs a new problem as a warning, and a repeated problem at debug level. */
  complain(event: string, report: LinkReport): void {
    const { state, message, reason, remedy } = report;
    this.complaints += 1;
    const problem = reason === "stalled" ? reason : state;
    const level = this.#logged.has(problem) ? "debug" : "warn";
    this.observe(report);
    this.#logged.add(problem);
    const fields = { origin: this.origin, state, ...(reason && { reason }), remedy, failures: this.failures };
    this.log[level](event, message, fields);
  }
}
