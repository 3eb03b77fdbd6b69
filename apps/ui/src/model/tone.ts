/**
 * The severity of a state: `well` is healthy, `neutral` is neither good nor bad, `under-way` is transient, `warning`
 * deserves a look, and `trouble` requires action.
 */
export type Tone = "well" | "neutral" | "under-way" | "warning" | "trouble";

const WELL = ["in-sync", "supply-only", "away"];
const UNDER_WAY = ["catching-up", "refreshing", "never-connected"];

/** Returns the severity of a partner's state. An unknown state counts as `trouble`. */
export const toneOfState = (state: string): Tone => {
  if (WELL.includes(state)) return "well";
  return UNDER_WAY.includes(state) ? "under-way" : "trouble";
};
