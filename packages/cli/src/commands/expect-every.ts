import { parseDuration } from "@concordat/config";
import { usageError } from "../terminal/usage-error.js";

/** The help text for `--expect-every`, which `invite` and `members set` share. */
export const EXPECT_EVERY_HELP =
  "Report the site as silent when it has been offline for longer than this, such as 12h, or never.";

const EXPECTED_MS_MAX = 366 * 86_400_000;

/** Parses the value of `--expect-every` into milliseconds. `never` is 0. */
export const parseExpectEvery = (text: string): number => {
  if (text === "never") return 0;
  const parsed = parseDuration(text);
  if (parsed.ok && parsed.ms >= 1_000 && parsed.ms <= EXPECTED_MS_MAX) return parsed.ms;
  throw usageError(
    `--expect-every must be a duration between 1s and 366d, or never, but got ${JSON.stringify(text)}.`,
    "Use a number and a unit, as in --expect-every 12h.",
  );
};
