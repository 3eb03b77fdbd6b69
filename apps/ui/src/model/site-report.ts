import type { ShownFinding, ShownStep } from "@concordat/cli";
import type { MemberJson } from "@concordat/daemon";
import { command } from "./command-twin.js";
import { formatDuration } from "./quantity.js";
import type { Tone } from "./tone.js";

/** The latest health report from a site. */
export type SiteHealth = NonNullable<NonNullable<MemberJson["contact"]>["health"]>;

/**
 * A finding from this node, or a condition reported by a site. A site may report a code that this version does not
 * recognize.
 */
export interface ListedFinding extends Pick<ShownFinding, "about" | "origin" | "message" | "degrades" | "ways"> {
  readonly code: string;
  readonly meaning?: string;
}

/** Converts the conditions that the site `name` has reported into findings. */
export const reportedFindings = (name: string, { conditions }: SiteHealth): readonly ListedFinding[] =>
  conditions.map(({ code, severity, message, remedies }) => ({
    code,
    about: name,
    message,
    degrades: severity !== "note",
    ways: remedies.map(({ when, steps }) => ({
      ...(when !== undefined && { when }),
      steps: steps.map(
        ({ argv, on = name, words = "" }): ShownStep =>
          argv ? { on, command: command(...argv.slice(1))("") } : { words },
      ),
    })),
  }));

/**
 * The smallest clock offset that can be measured. The precision is limited because the site's report takes time to
 * arrive.
 */
const CLOCK_PRECISION_SECONDS = 2;

export const clockOffsetText = (aheadSeconds: number): string =>
  Math.abs(aheadSeconds) < CLOCK_PRECISION_SECONDS
    ? "In sync with the full node"
    : `${formatDuration(Math.abs(aheadSeconds) * 1_000)} ${aheadSeconds > 0 ? "ahead" : "behind"}`;

const MIB = 1024 * 1024;

/** Highlights a full disk, and warns at the same level as the alert `ConcordatSiteDiskLow`. */
export const diskTone = (freeBytes: number): Tone | undefined =>
  freeBytes < MIB ? "trouble" : freeBytes < 256 * MIB ? "warning" : undefined;

/** Highlights a clock offset beyond the default `max_clock_skew`, and warns at a tenth of that. */
export const clockTone = (aheadSeconds: number): Tone | undefined =>
  Math.abs(aheadSeconds) > 300 ? "trouble" : Math.abs(aheadSeconds) > 30 ? "warning" : undefined;
