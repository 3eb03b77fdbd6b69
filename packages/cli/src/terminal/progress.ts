import { formatBytes, formatCount } from "@concordat/system";
import type { Terminal } from "./terminal.js";

/** The progress of a long job. */
export interface Progress {
  readonly entries: number;
  readonly entriesTotal?: number | undefined;
  /** The word for what `entries` counts. The default is "entries". */
  readonly unit?: string;
  readonly bytes?: number | undefined;
  readonly bytesTotal?: number | undefined;
}

export interface ProgressReport {
  readonly update: (progress: Progress) => void;
  /** Stops reporting progress, and leaves the last update on the screen. */
  finish(): void;
}

const BAR_CELLS_MAX = 28;
const DRAW_INTERVAL_MS = 100;
const LINE_INTERVAL_MS = 3_000;
/** The rate is hidden until this much time has passed, because startup costs distort it. */
const RATE_AFTER_MS = 500;

/**
 * Redraws a bar on a terminal. Otherwise prints a line every three seconds, or nothing with `--json`.
 *
 * @param isDelayed whether a job that ends within a moment draws nothing
 */
export const reportProgress = (terminal: Terminal, label: string, { isDelayed = false } = {}): ProgressReport => {
  const isDrawn = terminal.drawsProgress;
  const startedAtMs = performance.now();
  let shownAtMs = isDrawn && !isDelayed ? Number.NEGATIVE_INFINITY : startedAtMs;
  let latest: Progress | undefined;
  const show = (progress: Progress): void => {
    const elapsedMs = performance.now() - startedAtMs;
    if (isDrawn) terminal.draw(`\r\u001b[2K${progressLine(label, progress, elapsedMs, terminal.columns)}`);
    else if (!terminal.json) terminal.say(`${label}: ${describe(progress, elapsedMs)}`);
  };
  return {
    update: (progress) => {
      latest = progress;
      const nowMs = performance.now();
      if (nowMs - shownAtMs < (isDrawn ? DRAW_INTERVAL_MS : LINE_INTERVAL_MS)) return;
      shownAtMs = nowMs;
      show(progress);
    },
    finish: () => {
      if (!isDrawn || latest === undefined || shownAtMs === startedAtMs) return;
      show(latest);
      terminal.draw("\n");
    },
  };
};

/** Formats a progress line of at most `columns - 1` characters. A longer line would wrap and could not be redrawn. */
export const progressLine = (label: string, progress: Progress, elapsedMs: number, columns: number): string => {
  const text = describe(progress, elapsedMs);
  const room = columns - 1;
  const cells = Math.min(BAR_CELLS_MAX, room - label.length - text.length - PERCENT.length - 3);
  const share = shareOf(progress);
  const bar = share === undefined || cells < 1 ? "" : `${barOf(share, cells)} `;
  return `${label} ${bar}${text}`.slice(0, room);
};

const PERCENT = "100 %";

const barOf = (share: number, cells: number): string => {
  const filled = Math.round(cells * share);
  const percent = `${Math.floor(share * 100)} %`.padStart(PERCENT.length);
  return `${"█".repeat(filled)}${"░".repeat(cells - filled)} ${percent}`;
};

const shareOf = ({ entries, entriesTotal, bytes, bytesTotal }: Progress): number | undefined => {
  if (entriesTotal) return Math.min(1, entries / entriesTotal);
  return bytesTotal && bytes !== undefined ? Math.min(1, bytes / bytesTotal) : undefined;
};

const describe = (progress: Progress, elapsedMs: number): string => {
  const { entries, entriesTotal, bytes, bytesTotal, unit = "entries" } = progress;
  const entriesText = `${formatCount(entries)}${entriesTotal ? ` of ${formatCount(entriesTotal)}` : ""} ${unit}`;
  const bytesText =
    bytes === undefined ? "" : ` · ${formatBytes(bytes)}${bytesTotal ? ` of ${formatBytes(bytesTotal)}` : ""}`;
  const rate = elapsedMs > RATE_AFTER_MS ? ` · ${formatCount(Math.round((entries / elapsedMs) * 1_000))}/s` : "";
  return `${entriesText}${bytesText}${rate}`;
};
