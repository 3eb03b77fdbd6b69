import type { NodeStatus } from "@concordat/daemon";
import type { Tone } from "../model/tone.js";
import { ToneMark } from "./tone-mark.js";

/**
 * Renders the one-line status summary. Screen readers announce changes to it, except for the entry count, which changes
 * with every write.
 */
export const Verdict = ({ status }: { readonly status: NodeStatus }) => {
  const tone: Tone = status.health !== "ok" ? "trouble" : status.refresh ? "under-way" : "well";
  const [state, ...holding] = status.verdict.split(/(?=[,;] holding )/);
  return (
    <div class={`verdict ${tone}`}>
      <ToneMark tone={tone} />
      <h1>
        <span aria-live="polite" aria-atomic="true">
          {state}
        </span>
        {holding}
      </h1>
    </div>
  );
};
