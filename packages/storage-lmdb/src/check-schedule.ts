import { existsSync } from "node:fs";
import process from "node:process";
import { type CheckedPart, checkPages } from "./check-pages.js";
import { type CheckState, checkFileOf, readCheckState, withReportedDamage, writeCheckState } from "./check-state.js";
import { IdleTimer } from "./idle-timer.js";
import { damageError } from "./medium-error.js";
import type { OpenFiles } from "./open-files.js";
import { PageFile } from "./page-file.js";
import { isLayoutKnown } from "./page-layout.js";
import { withSectorFile } from "./sector-file.js";

/** A file up to this size is checked at every start, which takes about a tenth of a second. */
const SMALL_FILE_BYTES_MAX = 8 << 20;

/** A larger file is checked at the start after this many consecutive crashes, because damage may be their cause. */
const CRASHES_MAX = 2;

/** A process that runs for this long has started successfully. */
const STARTING_MS = 60_000;

/** The time between two background checks of the whole file. */
const INTERVAL_MS = 24 * 3_600_000;

/** The background check works in steps, each with its own snapshot. These limits allow about 5 GiB per hour. */
const STEP_PAUSE_MS = 5_000;
const STEP_BYTES_MAX = 8 << 20;
const STEP_MS_MAX = 2_000;

/** Checks a part of an open database. Returns the key at which to continue, or `undefined` at the end. */
type CheckPart = (part: CheckedPart) => Promise<Uint8Array | undefined>;

/** Decides when the pages of one database are checked: before LMDB opens the file, and in the background. */
export class CheckSchedule {
  #state: CheckState;
  /** Whether the state is kept in a file. A small, intact database does not need one. */
  #isStored: boolean;
  #timer: IdleTimer | undefined;

  /** @param path The path of the database, without an extension. */
  constructor(
    private readonly path: string,
    private readonly files: OpenFiles,
  ) {
    this.#state = readCheckState(path);
    this.#isStored = existsSync(checkFileOf(path));
  }

  /** Checks the closed LMDB file if that is cheap or necessary, and counts the start. Rejects if it is damaged. */
  async beforeOpening(file: string): Promise<void> {
    const { isSuspect, reportedDamage, unfinishedStarts } = this.#state;
    if (reportedDamage !== undefined) throw damageError(file, reportedDamage);
    const bytes = await usedBytesOf(file);
    const isSmall = bytes <= SMALL_FILE_BYTES_MAX;
    this.#isStored ||= !isSmall;
    if (isLayoutKnown() && (isSmall || isSuspect || unfinishedStarts >= CRASHES_MAX)) {
      if (bytes > 0) await checkPages(file);
      this.#update({ unfinishedStarts: 1, isSuspect: false, checkedAtMs: Date.now(), nextKey: undefined });
    } else {
      this.#update({ unfinishedStarts: unfinishedStarts + 1, ...(unfinishedStarts > 0 && { checkedAtMs: 0 }) });
    }
    if (running.size === 0) process.on("exit", stopAll);
    running.add(this);
  }

  /** Starts the background check. It does not keep the process alive. */
  start(checkPart: CheckPart): void {
    const startedMs = performance.now();
    this.#timer = new IdleTimer(STEP_PAUSE_MS, async () => {
      if (this.#state.unfinishedStarts > 1 && performance.now() - startedMs >= STARTING_MS)
        this.#update({ unfinishedStarts: 1 });
      // `checkPart` reports damage itself. After any other error, the next step tries the same part again.
      await this.#step(checkPart).catch(() => undefined);
      this.#timer?.restart();
    });
    this.#timer.restart();
  }

  /** Makes the next start check the whole file, or fail if `reportedDamage` is given. */
  suspect(reportedDamage?: string): void {
    if (!running.has(this)) return;
    this.#isStored = true;
    if (reportedDamage !== undefined) this.#state = withReportedDamage(this.#state, reportedDamage);
    this.#update({ isSuspect: true, nextKey: undefined });
  }

  /** Ends the background check, and records a clean stop. */
  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (!running.delete(this)) return;
    if (running.size === 0) process.off("exit", stopAll);
    this.#update({ unfinishedStarts: 0 });
  }

  async #step(checkPart: CheckPart): Promise<void> {
    const { checkedAtMs, nextKey } = this.#state;
    // The clock may have been set back.
    if (nextKey === undefined && Math.abs(Date.now() - checkedAtMs) < INTERVAL_MS) return;
    const deadlineMs = performance.now() + STEP_MS_MAX;
    const next = await checkPart({
      from: Buffer.from(nextKey ?? "", "base64"),
      isEnough: (bytes) => bytes >= STEP_BYTES_MAX || performance.now() >= deadlineMs,
    });
    if (!running.has(this)) return;
    this.#isStored ||= next !== undefined;
    this.#update(
      next ? { nextKey: Buffer.from(next).toString("base64") } : { nextKey: undefined, checkedAtMs: Date.now() },
    );
  }

  #update(change: Partial<CheckState>): void {
    this.#state = { ...this.#state, ...change };
    if (this.#isStored && this.files.check()) writeCheckState(this.path, this.#state);
  }
}

const running = new Set<CheckSchedule>();

/** A process that exits without closing its databases has not crashed. */
const stopAll = (): void => {
  for (const schedule of running) schedule.stop();
};

/** Returns the size of the pages in a file. On Windows, the file itself can be as large as its memory map. */
const usedBytesOf = (path: string): Promise<number> =>
  withSectorFile(path, (file) => {
    if (file.size() <= SMALL_FILE_BYTES_MAX || !isLayoutKnown()) return file.size();
    const pages = new PageFile(file);
    return (pages.newestMeta()?.lastPage ?? pages.pageCount) * pages.pageBytes;
  });
