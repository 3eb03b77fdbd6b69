import { REMOVE_IMPORT_NOTES } from "./import-notes.js";
import {
  ADD_SPARE_ROWS,
  DISTRUST_ORIGINS,
  FIND_PURGED_SEQUENCE,
  PRESUME_SUPPLIERS,
  REMOVE_OBSOLETE_ROWS,
} from "./metadata-steps.js";
import type { Migration, MigrationStep } from "./migration-step.js";
import { ADD_PURGE_ROWS, CHECK_COMBINED_ROWS, REMOVE_PURGE_ROWS } from "./removal-rows.js";
import { REPAIR_COMBINED_ENTRIES, REPAIR_DERIVED_ENTRIES } from "./repair-copies.js";

/** The steps that convert a database of format 3 or 4 to format 5. */
const TO_FORMAT_5: readonly MigrationStep[] = [
  // This step must be the first, because any regular commit may store a list of suppliers.
  PRESUME_SUPPLIERS,
  FIND_PURGED_SEQUENCE,
  DISTRUST_ORIGINS,
  REPAIR_COMBINED_ENTRIES,
  REPAIR_DERIVED_ENTRIES,
  CHECK_COMBINED_ROWS,
  ADD_PURGE_ROWS,
  REMOVE_PURGE_ROWS,
  REMOVE_OBSOLETE_ROWS,
  ADD_SPARE_ROWS,
];

/** The steps that convert a database of format 5 to format 6. */
const TO_FORMAT_6: readonly MigrationStep[] = [REMOVE_IMPORT_NOTES];

/** The steps that lead to each format, in the order in which they run. */
export const MIGRATIONS: readonly Migration[] = [
  { format: 5, steps: TO_FORMAT_5 },
  { format: 6, steps: TO_FORMAT_6 },
];
