import { useRef } from "preact/hooks";

/**
 * Prevents a dialog's action from running if the state has changed since the dialog opened. The returned function takes
 * the current state, and throws if the state has changed. The error shows the new state to the user, so the next
 * attempt is checked against that new state.
 *
 * @param subject completes the sentence "someone else has changed …"
 * @param state a description of the state for the user. Only the value from the first render is used.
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
