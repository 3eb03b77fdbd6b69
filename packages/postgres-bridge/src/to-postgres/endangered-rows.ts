import type { Uuid } from "@concordat/crdt";
import { internalsOf, withEntrySnapshot } from "@concordat/replica/internal";
import { hasRow, readStoredRows } from "../rows/stored-rows.js";
import type { Table, TableWrite } from "../rows/table-statements.js";
import { type Sql, uuidArray } from "../sql/sql-transaction.js";
import type { Turn } from "../turn/turn.js";

/** A foreign key between two mapped tables that has `on delete cascade`. */
interface CascadingKey {
  readonly parent: string;
  readonly child: string;
  /** The condition that joins the rows `parent` and `child`. */
  readonly condition: string;
}

/**
 * Returns the entries whose rows must survive the deletions among `writes`, although a foreign key or a trigger may
 * delete them. Afterwards, nothing could tell such a row from a row that the application has deleted.
 */
export const findEndangered = async (
  { db, sql }: Pick<Turn, "sql"> & Partial<Pick<Turn, "db">>,
  tables: readonly Table[],
  writes: readonly TableWrite[],
): Promise<Uuid[]> => {
  const deleted = new Set(writes.flatMap(({ deleteFrom, uuid }) => (deleteFrom === undefined ? [] : uuid)));
  if (deleted.size === 0) return [];
  const endangered = new Set<Uuid>();
  const keys = await readCascadingKeys(sql, tables);
  if (keys.length > 0) {
    const { byUuid } = await readStoredRows(sql, await followKeys(sql, keys, deleted));
    // The application's own rows and the archived rows have no entry, so their foreign keys decide about them.
    for (const stored of byUuid.values()) if (hasRow(stored) && !stored.archived) endangered.add(stored.uuid);
    // An earlier attempt of the same batch can put a row within the reach of a key.
    for (const { uuid } of writes) endangered.add(uuid);
  }
  // The catalogue does not show what a trigger deletes, so the references between the entries stand in for that.
  if (db)
    await withEntrySnapshot(internalsOf(db).queries, async (snapshot) => {
      for (const uuid of deleted)
        for (const referrer of (await snapshot.readReferrers(uuid)) ?? []) endangered.add(referrer);
    });
  return [...endangered.difference(deleted)];
};

/** The key of a single partition counts for the whole table. */
const readCascadingKeys = (sql: Sql, tables: readonly Table[]): Promise<CascadingKey[]> =>
  sql.select<CascadingKey>(
    `select distinct parent::text, child::text, (
       select string_agg(format('parent.%I = child.%I', referenced.attname, referring.attname), ' and ')
       from unnest(confkey, conkey) as pair (referenced_number, referring_number)
         join pg_attribute referenced on referenced.attrelid = confrelid and referenced.attnum = referenced_number
         join pg_attribute referring on referring.attrelid = conrelid and referring.attnum = referring_number
     ) as condition
     from pg_constraint, unnest($1::regclass[]) as parent, unnest($1::regclass[]) as child
     where contype = 'f' and confdeltype = 'c'
       and parent in (confrelid, pg_partition_root(confrelid)) and child in (conrelid, pg_partition_root(conrelid))`,
    tables.map(({ name }) => name),
  );

/** Returns the other rows that the deletion of `deleted` cascades to, over any number of levels. */
const followKeys = async (sql: Sql, keys: readonly CascadingKey[], deleted: ReadonlySet<Uuid>): Promise<Uuid[]> => {
  const selections = keys.map(
    ({ child, condition, parent }) =>
      `select child.uuid from ${parent} as parent join ${child} as child on ${condition}
       where parent.uuid = any($1) and child.uuid is not null`,
  );
  const reached = new Set(deleted);
  let level = [...deleted];
  while (level.length > 0) {
    const rows = await sql.select<{ uuid: Uuid }>(selections.join(" union "), uuidArray(level));
    level = rows.map(({ uuid }) => uuid).filter((uuid) => !reached.has(uuid));
    for (const uuid of level) reached.add(uuid);
  }
  return [...reached.difference(deleted)];
};
