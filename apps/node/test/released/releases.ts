/** The commits that are treated as releases. Their data is stored in this folder. */
export const RELEASES = [
  "06b3216",
  "8a97856",
  "bba23fc",
  "700e82c",
  "8500a0a",
  "262a7a6",
  "bc1cb67",
  "d8bd058",
  "b2a832b",
  "7339533",
  "efee69a",
  "8eb6811",
  "5936d38",
  "861bdba",
  "2f61733",
  "bbf25d1",
  "88e72a6",
] as const;

/** Version 2.0.0, the only release whose program is recorded. */
export const PREVIOUS_RELEASE = "88e72a6";

/**
 * The releases that support sites, outbound-only nodes and a shared schema. Each of these releases has a cluster
 * fixture.
 */
export const CLUSTER_RELEASES = RELEASES.slice(RELEASES.indexOf("700e82c"));

/** The releases that record history. Each of them has a node fixture that contains reverts. */
export const HISTORY_RELEASES = RELEASES.slice(RELEASES.indexOf("8500a0a"));

/** The releases that include the client and its sync route. Each of them has a fixture with a client's storage. */
export const CLIENT_RELEASES = RELEASES.slice(RELEASES.indexOf("262a7a6"));

/** The releases with row checksums, archives and encrypted backups. Each of them has a node fixture with all three. */
export const ARCHIVE_RELEASES = RELEASES.slice(RELEASES.indexOf("bc1cb67"));

/** The releases with files and holes. Each of them has a fixture with a file, an unsent upload and a hole. */
export const FILE_RELEASES = RELEASES.slice(RELEASES.indexOf("d8bd058"));

/** The releases with conditions and origin notes. Each of them has a fixture with both, and with a listed rejection. */
export const CONDITION_RELEASES = RELEASES.slice(RELEASES.indexOf("b2a832b"));

/** The releases with kept transactions, gaps and the PostgreSQL bridge. Each of them has fixtures with all three. */
export const BRIDGE_RELEASES = RELEASES.slice(RELEASES.indexOf("7339533"));

/** The releases with fixed areas, whose clients store each kind separately. Each of them has a fixture with both. */
export const FIXED_AREA_RELEASES = RELEASES.slice(RELEASES.indexOf("efee69a"));

/** The releases that erase the values of a tombstone that cannot be purged. Each of them has a fixture with one. */
export const ERASURE_RELEASES = RELEASES.slice(RELEASES.indexOf("8eb6811"));

/** The releases with compact counters, kept entries and the bridge's stamps. Their fixtures have all three. */
export const COMPACT_COUNTER_RELEASES = RELEASES.slice(RELEASES.indexOf("5936d38"));

/** The releases with former server UUIDs, stored removals and expired writes. Their fixtures have all three. */
export const REVOCATION_RELEASES = RELEASES.slice(RELEASES.indexOf("861bdba"));

/** The releases that close a client's ID after a rejected resend. Each of them has a fixture with a closed ID. */
export const CLOSED_ID_RELEASES = RELEASES.slice(RELEASES.indexOf("2f61733"));

/** The releases with a fixture of a shop: two full nodes, a site and a device in the middle of their work. */
export const SHOP_RELEASES = RELEASES.slice(RELEASES.indexOf("bbf25d1"));

/** The releases with fixtures of restored entries, of imported and exported files, and of a device with pages. */
export const PAGED_RELEASES = RELEASES.slice(RELEASES.indexOf("88e72a6"));
