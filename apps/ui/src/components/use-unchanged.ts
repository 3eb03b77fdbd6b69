import { useRef } from "preact/hooks";

/**
 * Makes the action of a dialog conditional on the state that the dialog was opened with. The returned function takes
 * the current state, and throws if it is a different one. The error describes the new state, so a retry passes.
 *
 * @param subject completes the sentence "someone else has changed …"
 * @param state a description of the state for the user. Only the first one counts.
 */
export const useUnchanged = (subject: string, state: string): ((now: string) => void) => {
  const seen = useRef(state);
  return (now) => {
    if (now === seen.current) return;
    seen.current = now;
    throw new Error(
      `Nothing was changed, because someone else has just changed ${subject}. It is now: ${now}. Confirm again to go ahead.`,
    );
  };
};
