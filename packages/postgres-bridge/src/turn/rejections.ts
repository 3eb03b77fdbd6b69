import type { Uuid } from "@concordat/crdt";
import { jsonbText } from "@concordat/storage-postgres";
import { type Sql, uuidArray } from "../sql/sql-transaction.js";
import type { Turn } from "./turn.js";

/** A row that could not be copied. */
export interface Rejection {
  readonly uuid: Uuid;
  readonly kind?: string | undefined;
  readonly error: string;
}

/** The side that a row could not be copied to. */
type Destination = "postgres" | "concordat";

/** Limits the time that new changes wait for retries. */
const RETRIES_PER_TURN = 100;

/**
 * Applies as many items as possible, and returns the others. It tries all items together, and then each item alone.
 * Finally it tries related items together, because changes such as a swap of unique values are valid only as a whole.
 *
 * @param attempt applies each group atomically, and returns the error of each group that was rejected.
 * @param relationOf returns the same key for items that may depend on each other.
 */
export const isolateRejections = async <Item extends Omit<Rejection, "error">>(
  items: readonly Item[],
  attempt: (groups: readonly (readonly Item[])[]) => Promise<readonly (string | undefined)[]>,
  relationOf: (item: Item) => unknown = (item) => item,
): Promise<Rejection[]> => {
  if (items.length === 0 || (items.length > 1 && (await attempt([items]))[0] === undefined)) return [];
  const errors = await attempt(items.map((item) => [item]));
  const failed = items.filter((_, index) => errors[index] !== undefined);
  const related = groupBy(failed, relationOf).filter(({ length }) => length > 1 && length < items.length);
  const groupErrors = related.length > 0 ? await attempt(related) : [];
  const applied = new Set(related.filter((_, index) => groupErrors[index] === undefined).flat());
  return items.flatMap((item, index) => {
    const error = errors[index];
    return error === undefined || applied.has(item) ? [] : { uuid: item.uuid, kind: item.kind, error };
  });
};

export const groupBy = <Item>(items: readonly Item[], keyOf: (item: Item) => unknown): [Item, ...Item[]][] =>
  [...Map.groupBy(items, keyOf).values()] as [Item, ...Item[]][];

/**
 * Sets the rejected rows aside, and clears the other rows that were tried. Returns whether any row was accepted.
 *
 * A row stays due for its first minute, because it often waits only for a row that it refers to. The pause between its
 * retries then doubles, up to five minutes.
 */
export const recordOutcomes = async (
  turn: Pick<Turn, "hasOutcomes" | "progress" | "sql">,
  destination: Destination,
  tried: readonly Uuid[],
  rejections: readonly Rejection[],
): Promise<boolean> => {
  if (tried.length + rejections.length === 0) return false;
  const rejected = new Set(rejections.map(({ uuid }) => uuid));
  const accepted = tried.filter((uuid) => !rejected.has(uuid));
  if (rejections.length > 0 || turn.progress.setAside > 0) turn.hasOutcomes = true;
  await turn.sql.run(
    `with cleared as (delete from bridge_rejected where rejected_by = $1 and uuid = any($2))
     insert into bridge_rejected as known (rejected_by, uuid, kind, error)
     select $1, * from jsonb_to_recordset($3) as given (uuid uuid, kind text, error text)
     on conflict (uuid, rejected_by) do update set kind = excluded.kind, error = excluded.error,
       retry_at = now() + least(greatest(now() - known.since - interval '1 minute', '0'), '5 minutes')`,
    destination,
    uuidArray(accepted),
    jsonbText(JSON.stringify(rejections)),
  );
  return accepted.length > 0;
};

/** Returns the next rows to retry. */
export const readDueRetries = async (sql: Sql, destination: Destination): Promise<Uuid[]> => {
  const rows = await sql.select<{ uuid: Uuid }>(
    "select uuid from bridge_rejected where rejected_by = $1 and retry_at <= now() order by retry_at limit $2",
    destination,
    RETRIES_PER_TURN,
  );
  return rows.map(({ uuid }) => uuid);
};
