import type { Uuid } from "@concordat/crdt";
import { copyOf } from "../api/copy-of.js";
import type { Attributes } from "../api/entry.js";
import type { Change } from "../api/reading.js";
import { listedView } from "../view/kind-view.js";
import { GroupTree } from "./group-totals.js";
import { LiveReferences } from "./live-references.js";
import { isSame } from "./live-totals.js";
import { matchesIn } from "./matching.js";
import type { QuerySource } from "./query-source.js";
import type { TotalsQuery, TotalsRow } from "./totals-query.js";

/**
 * Returns a function that applies changes to live totals, and returns the rows if they differ from the previous ones.
 * The query runs only once. A new match is added to its groups, and any other change to a match adds up the remembered
 * matches again. That needs much less code in a browser than the per-group tracking of `followTotals`.
 */
export const trackTotals = (totals: TotalsQuery, source: QuerySource) => {
  const references = new LiveReferences(totals.query);
  let matches = new Map<Uuid, Attributes>();
  let tree: GroupTree | undefined;
  let rows: readonly TotalsRow[] | undefined;
  return async (changes: readonly Change[]): Promise<readonly TotalsRow[] | undefined> => {
    if ((await references.update(changes, source)) || changes[0]?.kind === "reset") {
      const page = await source.matchesOf(references.query);
      matches = new Map(page.matches.map(({ entry }) => [entry.uuid, entry.attributes]));
      tree = undefined;
    } else
      for (const change of changes) {
        const { query } = references;
        const [match] = change.kind === "put" ? matchesIn([listedView(change.entry, query.of)], query) : [];
        if (matches.delete(change.uuid as Uuid)) tree = undefined;
        if (match === undefined) continue;
        matches.set(match.entry.uuid, match.entry.attributes);
        tree?.add(match.entry.attributes);
      }
    if (tree === undefined) {
      tree = new GroupTree(totals.attribute, totals.by);
      for (const attributes of matches.values()) tree.add(attributes);
    }
    const previous = rows;
    rows = totals.rowsOf(tree.all);
    return previous && isSame(previous, rows) ? undefined : copyOf(rows);
  };
};
