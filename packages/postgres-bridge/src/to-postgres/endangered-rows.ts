import type { Uuid } from "@concordat/crdt";
import { internalsOf, withEntrySnapshot } from "@concordat/replica/internal";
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

/** A row that may be deleted together with the row `parent`. */
interface Link {
  readonly parent: Uuid;
  readonly child: Uuid;
  /** Whether the child's entry is known to be live. */
  readonly isLive?: boolean;
}

/**
 * Finds the entries whose rows must survive the deletions among `writes`, although a foreign key or a trigger may
 * delete them. Afterwards, nothing could tell such a row from a row that the application has deleted.
 *
 * @returns a function that lists those entries for one attempt, because a batch can have hundreds of attempts.
 */
export const findEndangered = async (
  { db, sql }: Pick<Turn, "sql"> & Partial<Pick<Turn, "db">>,
  tables: readonly Table[],
  writes: readonly TableWrite[],
): Promise<(attempted: readonly TableWrite[]) => Uuid[]> => {
  const deleted = selectDeleted(writes);
  if (deleted.size === 0) return () => [];
  const keys = await readCascadingKeys(sql, tables);
  const links = keys.length > 0 ? await followKeys(sql, keys, deleted) : [];
  // The catalogue does not show what a trigger deletes, so the references between the entries stand in for that.
  if (db)
    await withEntrySnapshot(internalsOf(db).queries, async (snapshot) => {
      for (const parent of deleted)
        for (const child of (await snapshot.readReferrers(parent)) ?? []) links.push({ parent, child, isLive: true });
    });
  const changes = writes.filter(({ isEdit, isUpdate }) => isEdit || !isUpdate);
  const changed = new Set(changes.map(({ uuid }) => uuid)).difference(deleted);
  const toSurvivors = links.filter(({ child }) => !deleted.has(child));
  const guarded = await selectMapped(sql, toSurvivors);
  const linksByParent = Map.groupBy(links, ({ parent }) => parent);
  return (attempted) => {
    const reached = selectDeleted(attempted);
    if (reached.size === 0) return [];
    for (const uuid of reached) for (const { child } of linksByParent.get(uuid) ?? []) reached.add(child);
    // An earlier attempt of the same batch can put a row within the reach of a key.
    const candidates = keys.length > 0 ? reached.union(changed) : reached;
    return [...candidates].filter((uuid) => guarded.has(uuid) || changed.has(uuid));
  };
};

const selectDeleted = (writes: readonly TableWrite[]): Set<Uuid> =>
  new Set(writes.flatMap(({ deleteFrom, uuid }) => (deleteFrom === undefined ? [] : uuid)));

/** Leaves out the application's own rows, published or not, and the rows of expired entries. */
const selectMapped = async (sql: Sql, links: readonly Link[]): Promise<Set<Uuid>> => {
  if (links.length === 0) return new Set();
  const rows = await sql.select<{ uuid: Uuid; archived: boolean }>(
    "select uuid, archived from bridge_rows where uuid = any($1) and not created ? 'deletedMs'",
    uuidArray([...new Set(links.map(({ child }) => child))]),
  );
  const live = new Set(links.flatMap(({ child, isLive }) => (isLive ? child : [])));
  return new Set(rows.flatMap(({ archived, uuid }) => (archived && !live.has(uuid) ? [] : uuid)));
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

/** Returns the links along which the deletion of `deleted` cascades, over any number of levels. */
const followKeys = async (sql: Sql, keys: readonly CascadingKey[], deleted: ReadonlySet<Uuid>): Promise<Link[]> => {
  const selections = keys.map(
    ({ child, condition, parent }) =>
      `select parent.uuid as parent, child.uuid as child from ${parent} as parent join ${child} as child on ${condition}
       where parent.uuid = any($1) and child.uuid is not null`,
  );
  const levels: Link[][] = [];
  const reached = new Set(deleted);
  let level = deleted;
  while (level.size > 0) {
    const links = await sql.select<Link>(selections.join(" union "), uuidArray([...level]));
    levels.push(links);
    level = new Set(links.map(({ child }) => child)).difference(reached);
    for (const uuid of level) reached.add(uuid);
  }
  return levels.flat();
};
