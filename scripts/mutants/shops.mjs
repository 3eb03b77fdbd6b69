/**
 * The mutants that the chain of shops must detect. Each is built into the `concordat` command. A run has only the
 * faults and the procedures that its mutant needs, and counts only if its failure matches `symptom`.
 */

const inChain = (faults, procedures, settings) => ({
  promise: "chain of shops",
  suite: "apps/node/test/chaos/shops/shops.test.ts",
  test: "every copy of the sales agrees with the ledger",
  isInCommand: true,
  env: {
    CONCORDAT_CHAOS_FAULTS: faults,
    CONCORDAT_CHAOS_PROCEDURES: procedures,
    CONCORDAT_CHAOS_SECONDS: "25",
    ...settings,
  },
});

export const mutants = [
  {
    ...inChain("wifi", "retention"),
    name: "the daemon ignores the filter of a retention rule",
    file: "packages/daemon/src/database/retention-rules.ts",
    find: "condition: retentionFilter(rule)",
    replace: "condition: undefined",
    symptom: /entries differ|was rejected|deleted|not found|not exist|no sale with/,
  },
  {
    ...inChain("wifi", "closing"),
    name: "a retired shop keeps the files of its replaced databases",
    file: "packages/storage-lmdb/src/lmdb-storage.ts",
    find: "await rm(this.#file(name), { force: true });",
    replace: 'await (await import("node:fs/promises")).rename(this.#file(name), this.#file(name) + ".old");',
    symptom: /still has sales in/,
  },
  {
    promise: "retirement",
    name: "a retired shop leaves without erasing its data",
    suite: "packages/cluster/src/membership/leave-if-retired.test.ts",
    test: "a retired site leaves only after it has replaced its database",
    file: "packages/cluster/src/membership/leave-if-retired.ts",
    find: "const { kind } = await outcomeOf(replica.compact());",
    replace: 'const kind = "compacted";',
  },
  {
    ...inChain("postgres-restart", "none"),
    name: "a hub mistakes a restart of PostgreSQL for a takeover by another node",
    file: "packages/storage-postgres/src/writer.ts",
    find: "epoch: claimed.epoch, commits: claimed.commits }",
    replace: "epoch, commits: claimed.commits }",
    symptom: /hub-postgres exited unexpectedly/,
  },
  {
    ...inChain("wifi", "retention"),
    name: "the SQL view keeps deleted entries",
    file: "packages/storage-postgres/src/entry-table.ts",
    find: "last.filter(({ isDeleted }) => isDeleted)",
    replace: "[]",
    symptom: /entries differ in the SQL view/,
  },
  {
    ...inChain("issuer-key", "none"),
    name: "a token is accepted before its signature has been verified",
    file: "packages/sync/src/login/key-set.ts",
    find: "if (await compactVerify(",
    replace: "if (compactVerify(",
    symptom: /a token with the wrong signature/,
  },
  {
    ...inChain("page-reload", "retention", {
      CONCORDAT_CHAOS_SOAK: "true",
      CONCORDAT_CHAOS_SECONDS: "60",
      CONCORDAT_CHAOS_SEED: "2",
    }),
    name: "the sync route keeps 32 KiB of every request, which a soak run must notice",
    file: "packages/sync/src/exchange.ts",
    find: "const push = new Push(context, request, rights);",
    replace:
      "(globalThis.leaked ??= []).push(new Array(4_096).fill(0)); const push = new Push(context, request, rights);",
    symptom: /A node leaks/,
  },
];
