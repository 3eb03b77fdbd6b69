-- A company's database, prepared as the guide says. Triggers record every write to the orders and their lines.
create table products (sku text primary key, cents integer, uuid uuid not null unique default gen_random_uuid());
create table customers (uuid uuid primary key default gen_random_uuid(), area text, active boolean default true);
insert into customers (area) values ('north'), ('office');

create table orders (
  id bigint generated always as identity primary key,
  total integer,
  note integer,
  remark integer,
  paid integer,
  tags integer[],
  archived boolean,
  status text default 'new',
  status_uuid uuid unique default gen_random_uuid(),
  uuid uuid unique
);
create table lines (order_uuid uuid not null references orders (uuid), cents integer, uuid uuid unique);
create index on lines (order_uuid);
create table invoices (order_id bigint references orders);

create table audit (id serial, xid text default pg_current_xact_id(), name text, operation text, old jsonb, new jsonb);
create function audit() returns trigger language plpgsql security definer as $$
begin
  insert into public.audit (name, operation, old, new) values (tg_table_name, tg_op, to_jsonb(old), to_jsonb(new));
  return null;
end $$;
create trigger audit after insert or update or delete on orders for each row execute function audit();
create trigger audit after insert or update or delete on lines for each row execute function audit();

-- Only some seeds use this function.
create function check_total() returns trigger language plpgsql as $$
begin
  if new.total <> (select coalesce(sum(cents), 0) from public.lines where order_uuid = new.uuid) then
    raise 'The total differs from the lines.';
  end if;
  return null;
end $$;

create view bridge.published as
  select uuid, 'product' as kind, jsonb_build_object('area', 'all', 'sku', sku, 'cents', cents) as attributes from products
  union all
  select uuid, 'customer', jsonb_build_object('area', area) from customers where active
  union all
  select status_uuid, 'status', jsonb_build_object('order', uuid, 'name', status) from orders
  where status <> 'new' and not archived;

call bridge.bridge_watch('public.products');
call bridge.bridge_watch('public.customers');
call bridge.bridge_watch('public.orders', 'select changed.status_uuid');

grant usage on schema bridge to bridge;
grant select, insert, update, delete on all tables in schema bridge to bridge;
grant select, insert, update, delete on orders, lines to bridge;
