import type { RefreshLine, WouldDiscardLine } from "@concordat/daemon";
import type { RefreshJson } from "@concordat/http-api/json";
import { formatBytes, formatEntries } from "./quantity.js";
import { withStop } from "./sentence.js";

/** The local changes that require a decision from the user before the refresh can continue. */
export interface RefreshQuestion extends WouldDiscardLine {
  /**
   * Whether the user is being asked again, because the local changes have changed since the user last reviewed them.
   */
  readonly hasChanged?: boolean;
}

export const isSameQuestion = (one: WouldDiscardLine, other: WouldDiscardLine): boolean =>
  one.entries === other.entries && one.deletions === other.deletions && one.sample.join() === other.sample.join();

export type RefreshRun =
  | { readonly kind: "asked"; readonly origin: string }
  | { readonly kind: "running"; readonly origin: string; readonly progress: RefreshJson | undefined }
  | RefreshQuestion
  | { readonly kind: "ended"; readonly origin: string; readonly isGood: boolean; readonly message: string };

/** Returns the state of the refresh from `origin` after receiving one line of the daemon's response. */
export const runAfter = (origin: string, answer: RefreshLine): RefreshRun => {
  switch (answer.kind) {
    case "progress":
      return { kind: "running", origin, progress: answer };
    case "would-discard":
      return answer;
    case "refreshed":
      return ended(origin, true, refreshedSentence(answer));
    case "refused":
      return ended(
        origin,
        false,
        `The refresh was rejected, and nothing was changed: ${withStop(answer.reason)} ${answer.remedy}`,
      );
    case "failed":
      return ended(origin, false, `The refresh failed, and nothing was changed: ${answer.message}`);
  }
};

export const cancelledRun = (origin: string): RefreshRun =>
  ended(
    origin,
    true,
    "The refresh was cancelled, and nothing was changed. The next refresh will resume where this one stopped.",
  );

const ended = (origin: string, isGood: boolean, message: string): RefreshRun => ({
  kind: "ended",
  origin,
  isGood,
  message,
});

const refreshedSentence = (answer: Extract<RefreshLine, { kind: "refreshed" }>): string => {
  const { entries, bytes, origin, discarded, discardedFile } = answer;
  const kept = discardedFile === undefined ? "" : ` (saved to ${discardedFile})`;
  const lost = discarded === 0 ? "" : `, and discarded ${formatEntries(discarded)} that only this node had${kept}`;
  return `Copied ${formatEntries(entries)} (${formatBytes(bytes)}) from ${origin}${lost}.`;
};
