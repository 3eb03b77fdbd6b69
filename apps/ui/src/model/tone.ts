/** The severity of a state: `well` is healthy, `under-way` is transient, and `trouble` requires action. */
export type Tone = "well" | "under-way" | "trouble";

const WELL = ["in-sync", "supply-only", "away"];
const UNDER_WAY = ["catching-up", "refreshing", "never-connected"];

/** Returns the severity of a partner's state. An unknown state counts as `trouble`. */
export const toneOfState = (state: string): Tone => {
  if (WELL.includes(state)) return "well";
  return UNDER_WAY.includes(state) ? "under-way" : "trouble";
};
