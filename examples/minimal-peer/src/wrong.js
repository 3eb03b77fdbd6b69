/*
 * Protocol bugs that this peer can simulate, one at a time. They show implementers of other peers how the conformance
 * runner or the test vectors report each bug.
 */

export const WRONGS = {
  "any-certificate": "accepts any certificate",
  "waits-for-hello": "waits for the peer's Hello before sending its own",
  "earlier-minor": "announces the previous minor version",
  "any-minor": "replicates with a partner of an earlier minor version",
  "strict-fields": "rejects message fields that a later protocol version has added",
  "accepts-extensions": "skips extension types instead of rejecting them",
  "wrong-stream-digest": "sends a digest in End that does not match the records",
  "cursor-unchecked": "accepts a cursor without checking its commit ID",
  "newest-only": "sends an entry only if the consumer has not seen its newest change",
  "domain-unchecked": "supplies a consumer from another domain",
  "claims-early": "advances its version vector after each chunk instead of after End",
  "digest-unchecked": "applies a stream without checking the digest in End",
  "skew-unchecked": "applies changes without checking their timestamps",
  "forgets-losers": "discards the losing values of concurrent writes",
  "drops-unknown-kinds": "drops the states of custom merge types that it does not know",
  "one-uuid-only": "looks for an entry under only one of its two possible UUIDs",
  "removal-wins": "lets the removal of a set element win over a later addition",
  "latest-client-row": "lets the latest row of a client win, whatever its step",
  "latest-restore-wins": "lets a restore undo every earlier deletion, even one that it has not seen",
  "vector-backwards": "copies every row of Begin, even if its own row is newer",
  "older-lineage": "copies the lineage from an older row of Begin",
  "omits-deletions": "omits deletions from incremental streams",
  "partial-restores": "supplies a restore without the rest of its entry",
  "omits-removals": "omits removed values from incremental streams",
  "omits-counters": "omits changed counters from incremental streams",
  "omits-clients": "omits the changed rows of clients from incremental streams",
  "cursor-off-by-one": "skips the first entry after a cursor",
  "stale-feed-position": "leaves a changed entry at its old position in the feed",
  "ignores-refresh-required": "continues to pull after RefreshRequired",
  "any-domain": "applies a stream from another domain",
  "never-purges": "keeps the tombstones that its supplier has purged",
  "no-empty-change": "commits no empty change after an interrupted stream",
  "increment-as-total": "writes an increment as its counter total",
  "no-context": "writes values without a causal context",
};

let chosen;

/** Selects the bug to simulate. `undefined` selects none. */
export const beWrong = (name) => {
  if (name !== undefined && !Object.hasOwn(WRONGS, name))
    throw new Error(`Unknown value "${name}" for --wrong. Choose one of: ${Object.keys(WRONGS).join(", ")}`);
  chosen = name;
};

export const isWrong = (name) => chosen === name;
