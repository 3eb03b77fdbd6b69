export * from "@concordat/postgres-bridge";
export {
  type EntryProjection,
  type LiveProjectedEntry,
  type PostgresStorageOptions,
  type ProjectEntries,
  type ProjectedEntry,
  postgresStorage,
} from "@concordat/storage-postgres";
