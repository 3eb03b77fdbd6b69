/** The mutants of the PostgreSQL store's row cache. Their tests need PostgreSQL. */

const SOURCES = "packages/storage-postgres/src";

const inCache = {
  promise: "durability",
  suite: `${SOURCES}/row-cache.property.test.ts`,
  test: "returns a current state during overlapping reads, failed commits and commits with an unknown outcome",
  file: `${SOURCES}/row-cache.ts`,
};

const inStore = {
  promise: "durability",
  suite: `${SOURCES}/cached-reads.property.test.ts`,
  file: `${SOURCES}/postgres-store.ts`,
};

export const mutants = [
  {
    ...inCache,
    name: "the row cache keeps a row during its commit",
    find: "this.#forget(name) || changed",
    replace: "this.#find(name) || changed",
  },
  {
    ...inCache,
    name: "the row cache keeps a changed row in its older generation",
    find: "const wasOlder = this.#older.delete(name);",
    replace: "const wasOlder = this.#older.has(name);",
  },
  {
    ...inCache,
    name: "the row cache keeps the first of two writes to a row",
    find: " || changed.has(name))",
    replace: ")",
  },
  {
    ...inCache,
    name: "the row cache keeps the rows of a failed commit",
    find: "await write();",
    replace: "await write().catch(() => {});",
  },
  {
    ...inCache,
    name: "the row cache keeps a row that a later commit writes",
    find: "if (started !== this.#startedCommits) return;",
    replace: "",
  },
  {
    ...inCache,
    name: "the row cache keeps an answer from during a commit",
    find: "if (wasIdle && !hasNewCommit)",
    replace: "if (!hasNewCommit)",
  },
  {
    ...inCache,
    name: "the row cache keeps an answer from before a commit",
    find: "if (wasIdle && !hasNewCommit)",
    replace: "if (wasIdle)",
  },
  {
    ...inCache,
    name: "the row cache mixes rows from two states",
    find: "if (hasNewCommit && names.some(",
    replace: "if (false && names.some(",
  },
  {
    ...inCache,
    name: "the row cache shares a value with its caller",
    find: "{ value: value?.slice() }",
    replace: "{ value }",
  },
  {
    ...inStore,
    name: "the row cache is used without the writer's session",
    test: "returns no stale row after failed commits, lost sessions, a takeover or a failover",
    find: "this.sessions.writer.isConnected && ",
    replace: "",
  },
  {
    ...inStore,
    name: "the row cache is used without a recent confirmation",
    test: "stops serving cached rows if another node takes over while the writer's session seems open",
    find: " && this.sessions.writer.isConfirmed",
    replace: "",
  },
];
