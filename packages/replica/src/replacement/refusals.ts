import type { RefusedRefresh } from "../api/replacement.js";
import type { Remedies } from "../replication/link/remedies.js";

export const refusedByPartner = (origin: string, reason: string): RefusedRefresh => ({
  kind: "refused",
  origin,
  reason: reason === "empty" ? `${origin} is empty, and this node is not` : `${origin} is being refreshed itself`,
  remedy:
    reason === "empty"
      ? "refresh the other way round, or from a partner that has the content"
      : "try again when it is done",
});

/** The partner has lost its database, or has another one. */
export const otherDatabase = (origin: string, remedies: Remedies): RefusedRefresh => ({
  kind: "refused",
  origin,
  reason: `${origin} holds another database now, and this node keeps the one that it has`,
  remedy: remedies.replaceLost(origin),
});

/** This node has another server uuid, as after a fork: what was merged into the copy has other change ids now. */
export const renamedMeanwhile = (origin: string): RefusedRefresh => ({
  kind: "refused",
  origin,
  reason: "this node has got another server uuid meanwhile",
  remedy: "refresh it again",
});

export const notHealed = (origin: string): RefusedRefresh => ({
  kind: "refused",
  origin,
  reason: `this node's disk went back in time or was copied, and its history could not be compared with that of ${origin}`,
  remedy: "refresh it again; or discard its local changes, which loses what only this node has",
});

/** The program has no `onDiscard`. */
export const nothingKeeps = (origin: string, entries: number): RefusedRefresh => ({
  kind: "refused",
  origin,
  reason: `it would discard changes of ${entries === 1 ? "an entry" : `${entries} entries`} that only this node has, and nothing keeps them`,
  remedy: "give openReplica onDiscard, which keeps them, or mayDiscard: true; or call refresh, and decide",
});

/** Its entries would be in no area that the site writes, or under ids that no whole node believes of it. */
export const siteBringsNothing = (origin: string): RefusedRefresh => ({
  kind: "refused",
  origin,
  reason: `a site cannot merge its database with another one, as that of ${origin} is`,
  remedy: "export its entries, refresh it and discard its local changes, then import them",
});
