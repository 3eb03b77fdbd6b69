import type { NodePartnerJson } from "@concordat/daemon";
import { lagMsOf } from "./lag.js";

/** The number of samples to keep: five minutes at one sample per second. */
export const LAG_SAMPLES_MAX = 300;

/** The lag samples of one partner, oldest first. `null` means that the lag was unknown. */
export interface LagHistory {
  readonly atMs: readonly number[];
  readonly lagMs: readonly (number | null)[];
}

/** The lag history of each partner, by origin. */
export type LagHistories = ReadonlyMap<string, LagHistory>;

/** Adds a sample for each partner, and drops the history of removed partners. */
export const withLags = (before: LagHistories, partners: readonly NodePartnerJson[], nowMs: number): LagHistories =>
  new Map(
    partners.map((partner) => {
      const { atMs, lagMs } = before.get(partner.origin) ?? EMPTY;
      const keep = 1 - LAG_SAMPLES_MAX;
      return [
        partner.origin,
        { atMs: [...atMs.slice(keep), nowMs], lagMs: [...lagMs.slice(keep), lagMsOf(partner.lag)] },
      ];
    }),
  );

const EMPTY: LagHistory = { atMs: [], lagMs: [] };

export const highestLagMs = ({ lagMs }: LagHistory): number | undefined => {
  const known = lagMs.filter((lag) => lag !== null);
  return known.length === 0 ? undefined : Math.max(...known);
};
