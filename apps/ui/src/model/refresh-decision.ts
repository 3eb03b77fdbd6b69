/** The user's choice of how a refresh handles data that only this node has. */
export type RefreshDecision = "discard-local-changes" | "keep-local-changes" | "keep-deletions" | "undo-deletions";

export interface RefreshRequest {
  readonly from: string;
  readonly discardLocalChanges?: boolean;
  readonly keepLocalChanges?: boolean;
  readonly localDeletions?: "keep" | "undo";
}

/** A decision expressed as request fields and as command-line options. */
interface Wording {
  readonly request: Omit<RefreshRequest, "from">;
  readonly options: readonly string[];
}

const WORDINGS: Readonly<Record<RefreshDecision, Wording>> = {
  "discard-local-changes": { request: { discardLocalChanges: true }, options: ["--discard-local-changes"] },
  "keep-local-changes": { request: { keepLocalChanges: true }, options: ["--keep-local-changes"] },
  "keep-deletions": { request: { localDeletions: "keep" }, options: ["--local-deletions", "keep"] },
  "undo-deletions": { request: { localDeletions: "undo" }, options: ["--local-deletions", "undo"] },
};

export const refreshRequest = (from: string, decision?: RefreshDecision): RefreshRequest => ({
  from,
  ...(decision && WORDINGS[decision].request),
});

export const refreshOptions = (decision?: RefreshDecision): readonly string[] =>
  decision ? WORDINGS[decision].options : [];
