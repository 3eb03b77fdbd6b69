import { entryToJson, valueToJson } from "@concordat/http-api/json";
import { entryRowReader, statedDefaults } from "@concordat/replica";
import { DEFAULTS_UUID, type EntryProjection, jsonbText, type ProjectedEntry } from "@concordat/storage-postgres";

/**
 * Projects entries into the SQL table in the API's JSON format, including values that are hidden because they violate a
 * constraint.
 */
export const projectEntries: EntryProjection = async (store) => {
  const read = await entryRowReader(store);
  return (operations) => {
    const entries = read(operations).map(({ uuid, entry }): ProjectedEntry => {
      if (entry === undefined) return { uuid, isDeleted: true };
      const { attributes, createdAt, modifiedAt } = entryToJson(entry);
      return { uuid, attributes: jsonbText(JSON.stringify(attributes)), createdAt, modifiedAt };
    });
    const defaults = statedDefaults(operations);
    if (defaults === undefined) return entries;
    const attributes = jsonbText(JSON.stringify(valueToJson(defaults)));
    return [...entries, { uuid: DEFAULTS_UUID, attributes, createdAt: EPOCH, modifiedAt: EPOCH }];
  };
};

const EPOCH = "1970-01-01T00:00:00Z";
