import type { ImportSummary } from "../write/import-notes.js";
import type { Doubt, SentRows } from "./sent-rows.js";

export type Decision =
  /** The node has all that the file says. */
  | { readonly kind: "nothing" }
  /** No entry changes, but the node notes what the list has said, to compare the next one with. */
  | { readonly kind: "note" }
  | { readonly kind: "write" }
  /** A person has to say whether rows are the entries with their key. */
  | { readonly kind: "doubt"; readonly doubt: Doubt }
  /** An export differs from what is there only because that was changed since. */
  | { readonly kind: "put-back" }
  /** An export with such differences has been imported once. */
  | { readonly kind: "imported-before" };

/**
 * What follows from the comparison of a file with the entries. Pure.
 *
 * @param imports the earlier ones of the node, the latest first
 */
export const decisionOf = (plan: SentRows, imports: readonly ImportSummary[], file: string): Decision => {
  const { counts, rows } = plan;
  const standing = imports.filter(({ undoneAt }) => undoneAt === undefined);
  const ofFile = standing.filter((one) => one.file === file && file !== "-");
  const doubt = plan.doubt(ofFile.length > 0);
  if (doubt) return { kind: "doubt", doubt };
  if (plan.badRow || (counts.changed > 0 && plan.isEdited)) return { kind: "write" };
  // A file that has had other rows since then says these anew.
  const isKnown = standing.some((one) => one.print === plan.print && ofFile.indexOf(one) < 1);
  const isBehind = rows.exported > 0 && counts.kept + counts.deleted > 0;
  // Programs add lines of their own to an export.
  if (isBehind && !isKnown && !plan.isEdited) return { kind: "put-back" };
  if (counts.created + counts.changed > 0) return { kind: "write" };
  if (isBehind && isKnown) return { kind: "imported-before" };
  return { kind: rows.listed > 0 && standing[0]?.print !== plan.print ? "note" : "nothing" };
};
