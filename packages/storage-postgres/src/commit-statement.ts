import type { Operation } from "@concordat/storage";
import { byteaArrayParameter, keyText } from "./bytea.js";
import type { Parameter, Statement } from "./connection.js";
import { entryDeletes, entryPuts } from "./entry-table.js";
import type { PlaceNames } from "./place.js";
import { FENCE } from "./writer.js";

/** Builds one statement for all puts and deletions, so that a commit needs only one round trip and one disk sync. */
export const commitStatement = (names: PlaceNames, id: number, withEntries: boolean): Statement => ({
  name: `commit_${id}${withEntries ? "_entries" : ""}`,
  text: `WITH fence AS (${FENCE(names)} RETURNING 1),
    deleted AS (
      DELETE FROM ${names.rows(id)} AS r USING fence, unnest($3::bytea[]) AS d(key) WHERE r.key = d.key),
    put AS (
      INSERT INTO ${names.rows(id)} (key, value)
      SELECT p.key, p.value FROM fence, unnest($4::bytea[], $5::bytea[]) AS p(key, value)
      ON CONFLICT (key) DO UPDATE SET value = excluded.value)${withEntries ? entryTables(names.entries(id)) : ""}
    SELECT count(*) FROM fence`,
});

const entryTables = (table: string): string => `,
    entries_deleted AS (${entryDeletes(table, "fence, ", 6)}),
    entries_put AS (${entryPuts(table, "fence, ", 7)})`;

/**
 * Builds a commit's parameters, sorted by key like the index. Only the last operation on each key is kept, because a
 * statement may change a row only once.
 */
export const commitParameters = (operations: Iterable<Operation>): Parameter[] => {
  const last = new Map<string, Operation>();
  for (const operation of operations) last.set(keyText(operation.key), operation);
  const sorted = [...last].sort(([one], [other]) => (one < other ? -1 : 1)).map(([, operation]) => operation);
  const puts = sorted.filter(isPut);
  return [
    byteaArrayParameter(sorted.filter((operation) => !isPut(operation)).map(({ key }) => key)),
    byteaArrayParameter(puts.map(({ key }) => key)),
    byteaArrayParameter(puts.map(({ value }) => value)),
  ];
};

const isPut = (operation: Operation): operation is Operation & { readonly value: Uint8Array } =>
  operation.value !== undefined;
