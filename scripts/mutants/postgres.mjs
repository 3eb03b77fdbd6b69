/**
 * The mutants of the PostgreSQL storage that the chain of shops reaches only by chance. Their tests need PostgreSQL.
 */

export const mutants = [
  {
    promise: "durability",
    name: "an interrupted commit counts as applied",
    suite: "packages/storage-postgres/src/writer.test.ts",
    test: "repeats a commit whose session ends before the server has applied it",
    file: "packages/storage-postgres/src/writer.ts",
    find: "(await this.#liveSession()).commits > commits",
    replace: "(await this.#liveSession()).commits >= commits",
  },
];
