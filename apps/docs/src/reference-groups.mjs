/** The exports of `concordat` that the reference lists first, because almost every application uses them. */
export const FIRST_EXPORTS = {
  "Start here": ["openReplica", "defineKinds", "lmdbStorage", "memoryStorage", "serve", "connect", "inspect"],
  "Main types": ["Replica", "KindOf", "Transaction", "Entry", "ReplicaOptions", "ReplicaError"],
};

/** The members of `Replica`, grouped by task. */
export const REPLICA_MEMBERS = {
  Writing: ["create", "modify", "delete", "transact", "announce"],
  Reading: ["get", "getMany", "lookup", "list", "find", "query", "count", "explain", "entries"],
  "Following changes": ["live", "changes"],
  Conflicts: ["conflicts", "conflict", "resolveConflict"],
  History: ["setHistory", "history", "followHistory", "deletedEntries", "revert"],
  "Waiting for replication": ["token", "waitFor", "unsent", "waitUntilSent"],
  "Schema and settings": ["schema", "setSchema", "adjust"],
  "Status and checks": ["status", "domainUuid", "serverUuid", "ruv", "digest", "compareWith", "verify"],
  Partners: [
    ...["setPartners", "addPartner", "pausePartner", "resumePartner", "reconnectPartner", "pullNow"],
    ...["attach", "accept", "pullFrom"],
  ],
  Maintenance: [
    "backup",
    "restore",
    "refresh",
    "compact",
    "purge",
    "retention",
    "runRetention",
    "renewServerUuid",
    "acknowledgeLoss",
    "close",
  ],
};

export const DEPRECATED = "Deprecated";

export const GROUP_ORDER = [
  ...Object.keys(FIRST_EXPORTS),
  ...Object.keys(REPLICA_MEMBERS),
  ...["Functions", "Classes", "Interfaces", "Type Aliases", "*", DEPRECATED],
];
