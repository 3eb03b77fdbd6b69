import type { NodePartnerJson } from "@concordat/daemon";
import { behindText, lagText } from "./lag.js";
import { formatAge, formatBytes, formatEntries } from "./quantity.js";
import { type Tone, toneOfState } from "./tone.js";

export interface PartnerRow {
  readonly origin: string;
  readonly type: string;
  readonly state: string;
  readonly tone: Tone;
  /** The status message, shown only while the link is in a transient state. */
  readonly message: string | undefined;
  /** How far this node is behind the partner, or `undefined` if this node does not pull from the partner. */
  readonly lag: string | undefined;
  /** How far the partner is behind this node, or `undefined` if the partner does not pull from this node. */
  readonly behind: string | undefined;
  readonly exchanged: readonly string[];
  readonly received: readonly string[];
  readonly isPaused: boolean;
  readonly canRefresh: boolean;
}

/**
 * Returns the rows of the partner table. Partners with problems come first, and the rest keep their configured order.
 */
export const partnerRows = (partners: readonly NodePartnerJson[], nowMs: number): PartnerRow[] =>
  partners
    .map((partner) => partnerRow(partner, nowMs))
    .sort((a, b) => Number(b.tone === "trouble") - Number(a.tone === "trouble"));

const partnerRow = (partner: NodePartnerJson, nowMs: number): PartnerRow => {
  const { origin, type, direction, state, message, lastPullAt, lastSuppliedAt, entriesApplied, bytesReceived } =
    partner;
  const tone = toneOfState(state);
  const pulls = direction !== "supply";
  const supplies = direction !== "pull";
  return {
    origin,
    type,
    state: state.replaceAll("-", " "),
    tone,
    message: tone === "under-way" ? message : undefined,
    lag: pulls ? lagText(partner.lag) : undefined,
    behind: supplies ? behindText(partner.behindBy) : undefined,
    exchanged: [
      ...(pulls ? [`pulled ${ageOf(lastPullAt, nowMs)}`] : []),
      ...(supplies ? [`supplied ${ageOf(lastSuppliedAt, nowMs)}`] : []),
    ],
    received: [formatEntries(entriesApplied), formatBytes(bytesReceived)],
    isPaused: state === "paused",
    canRefresh: pulls && state !== "paused",
  };
};

const ageOf = (at: string | undefined, nowMs: number): string => (at === undefined ? "never" : formatAge(at, nowMs));
