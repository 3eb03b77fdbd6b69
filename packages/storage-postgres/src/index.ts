export { hasDataChecksums } from "./data-checksums.js";
export {
  DEFAULTS_UUID,
  type EntryProjection,
  jsonbText,
  type LiveProjectedEntry,
  type ProjectEntries,
  type ProjectedEntry,
} from "./entry-projection.js";
export { type PostgresStorageOptions, postgresStorage } from "./postgres-storage.js";
export { probePostgres } from "./probe-postgres.js";
