import type { Log } from "../../api/ports.js";
import type { LinkState } from "../../api/replica-status.js";
import type { LinkReport } from "./link-state.js";

/** Problems with single entries: a pull may fail on them after others have arrived. */
const OF_CONTENT: ReadonlySet<LinkState> = new Set(["clock-skew", "duplicate-server-uuid", "protocol-error"]);

/** Holds a link's report, and logs each problem once, and its end. */
export class LinkHealth {
  /** Attempts since the last success. */
  failures = 0;
  /** Since the node started. */
  complaints = 0;
  /** Entries that the present attempt has taken over. */
  taken = 0;
  #explained: LinkReport | undefined;
  /** Problems logged since the last recovery. Compares states, since messages contain changing times. */
  readonly #logged = new Set<LinkState>();
  #takenByLast = 0;

  constructor(
    private readonly origin: string,
    public report: LinkReport,
    private readonly log: Log,
  ) {}

  /** Says why the current problem needs a person, until it ends. */
  explain(message: string, remedy: string | undefined): void {
    this.#explained = { state: this.report.state, message, remedy };
    this.report = this.#explained;
  }

  /** Notes that a pull has applied entries. The current problem stays if the pull can still fail on it. */
  advance(report: LinkReport): void {
    const { state } = this.report;
    const isOver = state === "storage-full" ? this.taken > this.#takenByLast : !OF_CONTENT.has(state);
    if (isOver) this.report = report;
  }

  /** Ends the last problem without logging it. */
  forget(report: LinkReport): void {
    this.report = report;
    this.#explained = undefined;
    this.#logged.clear();
  }

  /** Logs the end of a problem. */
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

  /** Logs a new problem as a warning, and its repetitions for debugging. */
  complain(event: string, report: LinkReport): void {
    const { state, message, remedy } = report;
    this.complaints += 1;
    const level = this.#logged.has(state) ? "debug" : "warn";
    this.report = this.#explained?.state === state ? this.#explained : report;
    this.#logged.add(state);
    this.log[level](event, message, { origin: this.origin, state, remedy, failures: this.failures });
  }
}
