import { type FeedPlace, NOTHING_SCANNED } from "@concordat/protocol";
import type { Database } from "../../database/database.js";

/** For each database, the check that a resumed copy can rely on. */
const KEPT_CHECKS = new WeakMap<Database, Promise<void>>();

/**
 * Checks the database file alongside a full copy, because a scan cannot notice every missing row.
 *
 * The check stops with its stream, unless the stream has nothing left to send. In that case, the resumed copy waits for
 * the same check. Otherwise, a link that breaks sooner than a check can finish would never complete a copy.
 */
export class SourceCheck {
  readonly #stop = new AbortController();
  readonly #checked: Promise<void>;
  #isKept = false;

  constructor(
    private readonly database: Database,
    after: FeedPlace,
  ) {
    if (after.scanned === NOTHING_SCANNED) KEPT_CHECKS.delete(database);
    this.#checked =
      KEPT_CHECKS.get(database) ?? database.store.integrity?.check(this.#stop.signal) ?? Promise.resolve();
    this.#checked.then(() => this.keep()).catch(() => undefined);
  }

  /** Lets the check outlive its stream, and returns its result. */
  keep(): Promise<void> {
    if (this.#isKept) return this.#checked;
    this.#isKept = true;
    KEPT_CHECKS.set(this.database, this.#checked);
    this.#checked.catch(() => KEPT_CHECKS.delete(this.database));
    return this.#checked;
  }

  /** Call this method when the stream has ended. */
  release(): void {
    if (!this.#isKept) this.#stop.abort();
  }
}
