/**
 * The severity of a state: `well` is healthy, `neutral` is neither good nor bad, `under-way` is transient, `warning`
 * needs attention, and `trouble` requires action.
 */
export type Tone = "well" | "neutral" | "under-way" | "warning" | "trouble";

const NEUTRAL = ["supply-only", "away"];
const UNDER_WAY = ["catching-up", "refreshing", "never-connected"];

/** Returns the severity of a partner's state. An unknown state is treated as `trouble`. */
export const toneOfState = (state: string): Tone => {
  if (state === "in-sync") return "well";
  if (NEUTRAL.includes(state)) return "neutral";
  return UNDER_WAY.includes(state) ? "under-way" : "trouble";
};

/** A certificate that expires within this time is shown with a warning. */
const EXPIRES_SOON_MS = 30 * 86_400_000;

/** Returns the severity of a certificate that is valid for another `leftMs`. */
export const toneOfExpiry = (leftMs: number): Tone => {
  if (leftMs <= 0) return "trouble";
  return leftMs < EXPIRES_SOON_MS ? "warning" : "well";
};
