import type { RefusedRefresh } from "../api/replacement.js";
import type { Remedies } from "../replication/link/remedies.js";

export const refusedByPartner = (origin: string, reason: string): RefusedRefresh => ({
  kind: "refused",
  origin,
  reason: reason === "empty" ? `${origin} is empty, but this node is not.` : `${origin} is itself being refreshed.`,
  remedy:
    reason === "empty"
      ? "Refresh in the other direction, or from a partner that has the data."
      : "Try again when its refresh has finished.",
});

/** The partner has lost its database, or has another one. */
export const otherDatabase = (origin: string, remedies: Remedies): RefusedRefresh => ({
  kind: "refused",
  origin,
  reason: `${origin} now holds a different database, so this node keeps its own.`,
  remedy: remedies.replaceLost(origin),
});

/** This node has another server uuid, as after a fork: what was merged into the copy has other change ids now. */
export const renamedMeanwhile = (origin: string): RefusedRefresh => ({
  kind: "refused",
  origin,
  reason: "This node's server UUID changed during the refresh.",
  remedy: "Run the refresh again.",
});

export const notHealed = (origin: string): RefusedRefresh => ({
  kind: "refused",
  origin,
  reason: `This node's disk was rolled back or copied, and its history could not be compared with ${origin}.`,
  remedy: "Run the refresh again, or discard the local changes. Discarding loses the changes that only this node has.",
});

/** The program has no `onDiscard`. */
export const nothingKeeps = (origin: string, entries: number): RefusedRefresh => ({
  kind: "refused",
  origin,
  reason: `The refresh would discard changes to ${entries === 1 ? "1 entry" : `${entries} entries`} that only this node has, and no onDiscard handler is set to save them.`,
  remedy:
    "Pass onDiscard to openReplica() to save them, or mayDiscard: true to drop them. You can also call refresh() and decide yourself.",
});

/** Its entries would be in no area that the site writes, or under ids that no whole node believes of it. */
export const siteBringsNothing = (origin: string): RefusedRefresh => ({
  kind: "refused",
  origin,
  reason: `A site cannot merge its database with the unrelated database of ${origin}.`,
  remedy: "Export the site's entries, refresh it while discarding its local changes, and then import the entries.",
});
