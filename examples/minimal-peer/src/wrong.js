/*
 * Protocol bugs that this peer can simulate, one at a time. They show implementers of other peers how the conformance
 * tests report each bug.
 */

export const WRONGS = {
  "any-certificate": "accepts any certificate",
  "waits-for-hello": "waits for the peer's Hello before sending its own",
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
};

let chosen;

export const beWrong = (name) => {
  if (!Object.hasOwn(WRONGS, name))
    throw new Error(`Unknown value "${name}" for --wrong. Choose one of: ${Object.keys(WRONGS).join(", ")}`);
  chosen = name;
};

export const isWrong = (name) => chosen === name;
