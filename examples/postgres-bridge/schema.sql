-- PostgreSQL owns products and deliveries. Each row has a permanent UUID, which is also the UUID of its entry.
create table products (
  sku text primary key,
  title text not null,
  cents integer not null,
  uuid uuid not null unique default gen_random_uuid()
);

create table deliveries (
  uuid uuid primary key default gen_random_uuid(),
  shop text not null,
  sku text not null,
  quantity integer not null
);

-- The entries that the shops should have. The bridge writes only these attributes.
create view published as
  select uuid, 'product' as kind,
    jsonb_build_object('area', 'all', 'sku', sku, 'title', title, 'cents', cents) as attributes
  from products
  union all
  select uuid, 'delivery', jsonb_build_object('area', shop, 'sku', sku, 'quantity', quantity) from deliveries;

-- The outbox names the rows that have changed. The bridge reads their current values.
create table outbox (id bigint generated always as identity primary key, uuid uuid not null);

create function fill_outbox() returns trigger language plpgsql set search_path from current as $$
begin
  if tg_op = 'TRUNCATE' then
    execute format('insert into outbox (uuid) select uuid from %s', tg_relid::regclass);
  else
    insert into outbox (uuid) select distinct uuid from unnest(array[old.uuid, new.uuid]) as uuid where uuid is not null;
  end if;
  return null;
end $$;

create trigger changed after insert or update or delete on products for each row execute function fill_outbox();
create trigger changed after insert or update or delete on deliveries for each row execute function fill_outbox();
create trigger emptied before truncate on products execute function fill_outbox();
create trigger emptied before truncate on deliveries execute function fill_outbox();

-- The shops own orders and their lines. There are no foreign keys, because a line can arrive before its order.
create table orders (
  uuid uuid primary key,
  shop text,
  placed_at timestamptz,
  created jsonb not null, -- The ID of the change that created the entry.
  archived boolean not null -- Whether retention has taken the entry out of Concordat.
);

create table order_lines (
  uuid uuid primary key,
  order_uuid uuid,
  sku text,
  quantity bigint,
  cents bigint,
  created jsonb not null,
  archived boolean not null
);

create table bridge_position (position text);
insert into bridge_position values (null);

-- The join leaves out a line until its order has arrived.
create view report as
  select shop, sku, sum(quantity) as stock, sum(revenue) as revenue
  from (
    select shop, sku, quantity, 0 as revenue from deliveries
    union all
    select shop, sku, -quantity, quantity::numeric * cents from order_lines join orders on orders.uuid = order_uuid
  ) as movements
  group by shop, sku;
