import type { NodeStatus } from "@concordat/daemon";
import type { Tone } from "../../model/tone.js";
import { ToneMark } from "../tone-mark.js";

export interface VerdictProps {
  readonly status: NodeStatus;
  /**
   * Whether any node is offline. An offline node does not raise an alarm, but the summary then shows no green check
   * mark.
   */
  readonly hasOfflineNodes: boolean;
}

/**
 * Renders the one-line status summary. Screen readers announce changes to it, except for the entry count, which changes
 * with every write.
 */
export const Verdict = ({ status, hasOfflineNodes }: VerdictProps) => {
  const tone = toneOf(status, hasOfflineNodes);
  const [state, ...holding] = status.verdict.split(/(?=[,;] holding )/);
  return (
    <div class={`verdict ${tone}`}>
      <ToneMark tone={tone} isMessage />
      <h2>
        <span aria-live="polite" aria-atomic="true">
          {state}
        </span>
        {holding}
      </h2>
    </div>
  );
};

const toneOf = ({ health, refresh }: NodeStatus, hasOfflineNodes: boolean): Tone => {
  if (health !== "ok") return "trouble";
  if (refresh) return "under-way";
  return hasOfflineNodes ? "neutral" : "well";
};
