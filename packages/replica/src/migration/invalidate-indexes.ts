import type { Value } from "@concordat/crdt";
import { encodeValue, readValue } from "@concordat/protocol";
import { isRecord } from "../api/is-record.js";
import type { Database } from "../database/database.js";
import { ROWS_DESCRIPTION } from "../database/meta.js";

/**
 * Makes the replica rebuild all index rows and combined entries after the migration. The stored schema stays readable,
 * because only the version of its rows is reset.
 */
export const invalidateIndexes = async ({ store }: Database): Promise<void> => {
  const description = await ROWS_DESCRIPTION.read(store);
  const schema = description && readValue(description);
  if (!isRecord(schema)) return;
  await store.commit({ operations: [ROWS_DESCRIPTION.write(encodeValue({ ...schema, rows: 0 } as Value))] });
};
