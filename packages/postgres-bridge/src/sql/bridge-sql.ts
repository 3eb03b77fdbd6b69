import { virtualColumnSql } from "./virtual-columns.js";

/** The error with which `bridge_try` reports a locked row. */
export const LOCKED = "Locked: another transaction has locked a row. End that transaction, or wait for it.";

/**
 * The SQL that creates the tables and routines of `postgresBridge` in the current schema. It needs PostgreSQL 13 or
 * later, and is safe to rerun. Afterwards, call the procedure `bridge_watch` for each table that the view `published`
 * reads.
 */
export const POSTGRES_BRIDGE_SQL: string = `do $$ begin
  -- A first installation must fail if the schema has an unrelated table named outbox.
  if to_regclass(format('%I.bridge_position', current_schema())) is null then
    create table outbox (id bigint generated always as identity primary key, uuid uuid);
    create table bridge_position (position text);
    insert into bridge_position values (null);
  end if;
end $$;

-- Altering a table waits for its readers, such as pg_dump, and blocks the application meanwhile. It must happen only
-- once.
do $$ begin
  -- Wait for the turn of a running bridge, which could otherwise deadlock with the installation.
  perform pg_advisory_xact_lock('bridge_position'::regclass::oid::bigint);
  -- The outbox names the entries to publish. NULL stands for all entries. Negative IDs belong to a comparison.
  if (select attnotnull from pg_attribute where attrelid = 'outbox'::regclass and attname = 'uuid') then
    alter table outbox alter uuid drop not null;
  end if;
  if not exists (
    select from pg_class join pg_attribute on attrelid = pg_class.oid
    where pg_class.oid = 'bridge_position'::regclass and relreplident = 'f' and attname = 'view_checks'
  ) then
    alter table bridge_position
      add if not exists owner uuid,
      add if not exists checkpoint text,
      add if not exists comparison jsonb,
      add if not exists view_checks jsonb,
      -- The table has no primary key, so a publication for all tables would otherwise forbid its updates.
      replica identity full;
  end if;
end $$;

-- The entries that the bridge has stored in the application's tables, or has deleted from them.
create table if not exists bridge_rows (
  uuid uuid primary key,
  kind text not null,
  created jsonb not null,
  archived boolean not null,
  changed_micros bigint not null default 0
);
create index if not exists bridge_rows_parent on bridge_rows (((created ->> 'parent')::uuid))
  where (created ->> 'parent')::uuid is not null and not archived;
create index if not exists bridge_rows_deleted on bridge_rows (((created ->> 'deletedMs')::bigint))
  where (created ->> 'deletedMs')::bigint is not null;

-- The rows that are set aside.
create table if not exists bridge_rejected (
  uuid uuid,
  rejected_by text check (rejected_by in ('postgres', 'concordat')),
  kind text,
  error text not null,
  since timestamptz not null default now(),
  retry_at timestamptz not null default now(),
  primary key (uuid, rejected_by)
);
create index if not exists bridge_rejected_retry on bridge_rejected (rejected_by, retry_at);

-- Runs each attempt in a subtransaction, with the caller's rights. Returns each attempt's results or its error.
create or replace function bridge_try(attempts json) returns table (results text, error text) language plpgsql as $$
declare
  usual_lock_timeout text := current_setting('lock_timeout');
  attempt jsonb;
  step jsonb;
  result jsonb;
  collected jsonb;
begin
  for attempt in select jsonb_array_elements(attempts::jsonb) loop
    collected := '[]';
    begin
      set constraints all deferred;
      for step in select jsonb_array_elements(attempt) loop
        perform set_config('lock_timeout', coalesce(step->>'lockWaitMs', usual_lock_timeout), true);
        execute step->>'text' into result using convert_from(decode(step->>'value', 'base64'), 'UTF8');
        collected := collected || coalesce(result, '[]');
      end loop;
      set constraints all immediate;
      perform set_config('lock_timeout', usual_lock_timeout, true);
      results := collected;
      error := null;
    exception
      when connection_exception or transaction_rollback or insufficient_resources
        or operator_intervention or system_error or internal_error then raise;
      when others or assert_failure then
        get stacked diagnostics error = pg_exception_detail;
        results := '[]';
        error := concat_ws('. ', sqlerrm, nullif(error, ''));
        if sqlstate = '55P03' then
          if step->>'lockWaitMs' is null then raise; end if;
          error := '${LOCKED}';
        end if;
        -- PostgreSQL checks the grant on a sequence only when a row needs a value.
        if sqlstate = '42501' and sqlerrm like 'permission denied for sequence %' then raise; end if;
        -- If the statement also fails without any rows, as with a missing grant, then no row is at fault.
        execute step->>'text' using null::text;
    end;
    return next;
  end loop;
end $$;

-- Decides on an entry that is set aside, and on its children. Returns false if the entry needs no decision.
create or replace function bridge_decide(entry uuid, decision text) returns boolean
language plpgsql set search_path from current as $$
begin
  if decision is null or decision not in ('keep', 'follow') then
    raise invalid_parameter_value using message = format('The decision must be ''keep'' or ''follow'', but got %L.', decision);
  end if;
  perform pg_advisory_xact_lock('bridge_position'::regclass::oid::bigint);
  update bridge_rejected set retry_at = 'epoch' where uuid = entry and rejected_by = 'postgres';
  if found then
    update bridge_rows set created = created || jsonb_build_object('decision', decision) where uuid = entry;
  end if;
  return found;
end $$;

-- Installs the triggers on a table. The query selects the UUIDs of the entries that depend on the row "changed".
create or replace procedure bridge_watch(source regclass, query text default 'select changed.uuid')
language plpgsql set search_path from current as $$
declare
  home text := current_schema();
  uuids text := coalesce('array_remove(array(' || query || ')::uuid[], null)', 'array[null::uuid]');
  routine text;
  part regclass;
  virtual_column text := ${virtualColumnSql("source", "query")};
begin
  if virtual_column is not null then
    raise feature_not_supported using message = format(
      'Cannot watch %s: the query may read the virtual column %s, which is NULL in a trigger. Use only changed.NAME with the names of other columns, or declare that column as stored.',
      source, virtual_column);
  end if;
  -- A query that does not qualify its tables fails here, instead of in the trigger.
  set local search_path = pg_catalog, pg_temp;
  execute format('select %s from %s as changed limit 0', uuids, source);
  routine := format('%I.%I()', home, 'bridge_changed_' || left(encode(sha256(textsend(source::text)), 'hex'), 16));
  execute format(
    'create or replace function %s returns trigger language plpgsql security definer
     set search_path = pg_catalog, pg_temp set row_security = off as %L',
    routine,
    format($body$
      declare
        changed record;
        bridge_uuids uuid[];
      begin
        -- A logical replica of the whole database receives the outbox's rows, and its own would collide with them.
        if current_setting('session_replication_role') = 'replica' then
          if exists (select from pg_subscription_rel where srrelid = %3$L::regclass) then return null; end if;
        end if;
        begin
          if tg_op in ('UPDATE', 'DELETE') then changed := old; bridge_uuids := %1$s; end if;
          if tg_op in ('UPDATE', 'INSERT') then changed := new; bridge_uuids := bridge_uuids || %1$s; end if;
        exception when syntax_error_or_access_rule_violation or data_exception then
          -- A migration that breaks the query must not lock out the application.
          raise warning 'The bridge''s query for %% failed: %%. Call bridge_watch again.', tg_table_name, sqlerrm;
          bridge_uuids := null;
        end;
        insert into %2$I.outbox (uuid) select distinct unnest(coalesce(bridge_uuids, array[null::uuid]));
        return null;
      end
    $body$, uuids, home, format('%I.outbox', home)));
  execute format('revoke all on function %s from public', routine);
  execute format('insert into %I.outbox (uuid) values (null)', home);
  -- Replacing a trigger blocks the application, so triggers that work are left alone.
  if not exists (
    select from (select source union select relid from pg_partition_tree(source)) as parts (relid)
    where 2 <> (
      select count(*) from pg_trigger where tgrelid = relid and tgname in ('bridge_changed', 'bridge_truncated')
        and tgfoid = routine::regprocedure and tgenabled = 'A'
    )
  ) then
    return;
  end if;
  execute format(
    'drop trigger if exists bridge_changed on %1$s;
     create trigger bridge_changed after insert or update or delete on %1$s for each row execute function %2$s',
    source, routine);
  -- Partitions inherit only row triggers. Logical replication fires only the triggers that are always enabled.
  for part in select source union select relid from pg_partition_tree(source) loop
    execute format(
      'drop trigger if exists bridge_truncated on %1$s;
       create trigger bridge_truncated after truncate on %1$s execute function %2$s;
       alter table %1$s enable always trigger bridge_changed, enable always trigger bridge_truncated',
      part, routine);
  end loop;
end $$;
`;
