import { settleUnique, type Uuid } from "@concordat/crdt";
import { columnName } from "../api/column.js";
import type { EntryKind } from "../api/entry-kinds.js";
import { encodeIndexed } from "../constraint/indexed-values.js";
import { valueKeyOf } from "../constraint/ruled-values.js";
import { readUniqueRows } from "../constraint/unique-index.js";
import type { Database } from "../database/database.js";
import type { ParsedCondition } from "./parsed-where.js";

/** Returns the entry that was the first to claim the unique value in a condition. */
export const uniqueHolderOf = async (
  { store, index }: Database,
  kind: EntryKind,
  { attribute, eq }: ParsedCondition,
): Promise<Uuid | undefined> => {
  const column = columnName("unique", kind.name, attribute);
  const key = valueKeyOf({ attribute: column, bytes: encodeIndexed(eq ?? "") }, index.createHash);
  const claims = (await readUniqueRows(store, [key])).get(key);
  return settleUnique([...(claims?.values() ?? [])], "earliest").holder?.uuid;
};
