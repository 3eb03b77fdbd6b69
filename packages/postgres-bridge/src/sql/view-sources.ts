import type { Sql } from "./sql-transaction.js";
import { virtualColumnSql } from "./virtual-columns.js";

/** A table whose changes the bridge may not see. */
export interface UnwatchedTable {
  /** The table's name in SQL syntax. */
  readonly table: string;
  readonly problem: "missing-trigger" | "disabled-trigger" | "renamed" | "unwatchable" | "missing-view";
  /** An explanation for the operator, with what to do. */
  readonly remedy: string;
}

export interface ViewSources {
  readonly unwatched: readonly UnwatchedTable[];
  /** A string for each table whose row trigger fires. It changes when the table's triggers are created or enabled. */
  readonly triggerVersions: readonly string[];
  readonly viewNames: ViewNames;
}

/**
 * The schema and the name that each nested view had when the bridge first saw it. The key changes whenever a view that
 * reads the nested view is created again.
 */
export type ViewNames = Readonly<Record<string, readonly [schema: string, name: string]>>;

/** Checks the triggers of all tables behind the view `published`, in one statement that reads only the catalogue. */
export const readViewSources = async (sql: Sql, view: string, known: ViewNames = {}): Promise<ViewSources> => {
  const sources = await sql.select<Source>(READ_SOURCES, view, known);
  if (sources.length === 0) return { unwatched: [MISSING_VIEW], triggerVersions: [], viewNames: {} };
  const unwatched = new Map<string, UnwatchedTable>();
  for (const { problem, ...source } of sources)
    if (problem !== null && unwatched.get(source.table)?.problem !== "renamed")
      unwatched.set(source.table, { table: source.table, problem, remedy: describeRemedy(problem, source) });
  return {
    unwatched: [...unwatched.values()],
    triggerVersions: sources.flatMap(({ version }) => version ?? []),
    viewNames: Object.fromEntries(sources.flatMap(({ firstName, viewKey }) => (viewKey ? [[viewKey, firstName]] : []))),
  };
};

interface Source {
  /** The name of a table or a view. A partition has the name of its partitioned table. */
  readonly table: string;
  readonly problem: Exclude<UnwatchedTable["problem"], "missing-view"> | null;
  readonly call: string;
  readonly version: string | null;
  /** The key and the value in `ViewNames`. Only a nested view has a key. */
  readonly viewKey: string | null;
  readonly firstName: ViewNames[string];
  /** A virtual column that the trigger may read. The column may have been added after the call of `bridge_watch`. */
  readonly virtualColumn: string | null;
}

/**
 * Follows nested views, functions with parsed bodies, partitions and inheritance. A view keeps reading a table that has
 * been renamed. That shows in the name of the trigger's function, which `bridge_watch` derives from the table's name.
 * A renamed view has no trigger, so it counts as replaced once another relation has its first name.
 */
const READ_SOURCES = `with recursive used (class, id) as (
    select 'pg_class'::regclass::oid, to_regclass($1)::oid
    union
    select next.* from used, lateral (
      select 'pg_rewrite'::regclass::oid, rule.oid from pg_rewrite rule join pg_class on pg_class.oid = ev_class
      where class = 'pg_class'::regclass and ev_class = id and ev_type = '1' and relkind = 'v'
      union all
      select refclassid, refobjid from pg_depend
      where class in ('pg_rewrite'::regclass, 'pg_proc'::regclass) and classid = class and objid = id
      union all
      select class, inhrelid from pg_inherits where class = 'pg_class'::regclass and inhparent = id
    ) as next
  )
  select root.identity as "table", triggers.version, virtual.name as "virtualColumn",
    nested.key as "viewKey", first.name as "firstName",
    format('call %s.bridge_watch(%L, null)', home.relnamespace::regnamespace, root.identity) as call,
    case
      when source.relkind = 'v' then (
        select 'renamed' from pg_class other
        where other.relname = (first.name ->> 1)::name and other.relnamespace::regnamespace::text = first.name ->> 0
          and ('pg_class'::regclass::oid, other.oid) not in (table used)
      )
      when source.relkind in ('m', 'f') then 'unwatchable'
      when triggers.is_renamed then 'renamed'
      when triggers.count < 2 then 'missing-trigger'
      when not triggers.are_always_enabled then 'disabled-trigger'
      when virtual.name is not null then 'unwatchable'
    end as problem
  from used
    join pg_class source on class = 'pg_class'::regclass and source.oid = id and relkind in ('r', 'p', 'v', 'm', 'f')
    join pg_class home on home.oid = 'bridge_position'::regclass,
    pg_identify_object('pg_class'::regclass, coalesce(pg_partition_root(source.oid), source.oid), 0) as root,
    lateral (
      select count(*), bool_and(tgenabled = 'A') as are_always_enabled, min(prosrc) as body,
        bool_or(tgname = 'bridge_changed' and tgparentid = 0 and proname <> 'bridge_changed_' || left(encode(sha256(
          textsend(format('%s.%I', source.relnamespace::regnamespace, source.relname))), 'hex'), 16)) as is_renamed,
        case when bool_or(tgname = 'bridge_changed' and tgenabled in ('A', 'O'))
          then string_agg(format('%s.%s', pg_trigger.oid, pg_trigger.xmin), ' ' order by tgname) end as version
      from pg_trigger join pg_proc on pg_proc.oid = tgfoid
      where tgrelid = source.oid and tgname in ('bridge_changed', 'bridge_truncated')
        and pronamespace = home.relnamespace
    ) as triggers,
    lateral (
      select source.oid || ' ' || string_agg(distinct reader.xmin::text, ' ' order by reader.xmin::text)
      from pg_depend join pg_rewrite reader on classid = 'pg_rewrite'::regclass and reader.oid = objid
      where source.relkind = 'v' and refclassid = 'pg_class'::regclass and refobjid = source.oid
        and reader.ev_class <> source.oid and (classid, objid) in (table used)
    ) as nested (key),
    coalesce(
      $2::jsonb -> nested.key, jsonb_build_array(source.relnamespace::regnamespace::text, source.relname)
    ) as first (name),
    lateral ${virtualColumnSql("source.oid", "triggers.body")} as virtual (name)
  order by 1, source.oid`;

const MISSING_VIEW: UnwatchedTable = {
  table: "published",
  problem: "missing-view",
  remedy: "The view published does not exist. Create it again, and grant the bridge's role select on it.",
};

const describeRemedy = (
  problem: NonNullable<Source["problem"]>,
  { table, call, firstName, viewKey, virtualColumn }: Omit<Source, "problem">,
): string => {
  const watch = `your original call of bridge_watch, or run: ${call}`;
  switch (problem) {
    case "missing-trigger":
      return `The table ${table} lacks the bridge's triggers. Check that the view should still read this table. Then repeat ${watch}`;
    case "disabled-trigger":
      return `The bridge's triggers on ${table} are disabled, at least for some sessions. Repeat ${watch}`;
    case "renamed":
      if (viewKey !== null)
        return `The view reads a nested view that was renamed to ${table}, and not the new ${firstName.join(".")}. Run create or replace view for each view that reads ${table}, with the name that it should read.`;
      return `The view reads a table that was renamed to ${table}. If another table has replaced it, create the view again and watch that table. Otherwise, use the new name in ${watch}`;
    case "unwatchable":
      if (virtualColumn !== null)
        return `The bridge's trigger on ${table} may read the virtual column ${virtualColumn}, which is NULL in a trigger. Use only changed.NAME with the names of other columns, or declare that column as stored. Then repeat ${watch}`;
      return `No trigger sees the changes of ${table}, because its rows are in a materialized view or a foreign table. Let the view read ordinary tables, or rely on the scheduled comparison.`;
  }
};
