import type { ServerList } from "@concordat/crdt";
import type { EntryLimits } from "./entry-record.js";
import type { PackedRecords } from "./packed-records.js";
import { EntryValidator, type ValidatedEntry, validateEntry } from "./validate-entry.js";

/**
 * Validates many records in order. This is several times faster than calling `validateEntry` for each.
 *
 * @param servers The server table of the records, without duplicates.
 * @throws ProtocolError The error that `validateEntry` throws for the first invalid record.
 *
 * @internal
 */
export const validateEntries = (records: PackedRecords, servers: ServerList, limits: EntryLimits): ValidatedEntry[] => {
  const validator = new EntryValidator(records.bytes, servers, limits);
  const validated: ValidatedEntry[] = [];
  try {
    for (const end of records.ends) validated.push(validator.validate(records.startOf(validated.length), end));
  } catch (error) {
    // Validate the failing record on its own, so that the error's offset is relative to that record.
    validateEntry(records.at(validated.length), servers, limits);
    throw error;
  }
  return validated;
};
