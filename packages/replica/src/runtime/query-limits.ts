/** The limits on a query. They are separate from `REPLICA_LIMITS`, because the client's bundle includes them. */
export const QUERY_LIMITS = {
  /** The maximum length of a search query. Every word is tested against every entry. */
  searchWordsMax: 100,
  searchCharactersMax: 8_192,
  /** The total number of `or` branches in one query. Every branch is tested against every entry. */
  whereBranchesMax: 1_000,
  /** The number of conditions on referenced entries in one query. Each of these conditions runs as a subquery. */
  whereReferencesMax: 16,
  /** The number of equivalent Unicode spellings of one string that an index looks up. Each of them costs a read. */
  spellingsMax: 128,
  sortKeysMax: 8,
  /**
   * The number of groups that one entry can belong to. When totals are grouped by several set attributes, the number of
   * groups is the product of the set sizes.
   */
  groupsOfEntryMax: 10_000,
} as const;
