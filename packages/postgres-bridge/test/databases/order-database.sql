-- An order database that was not designed for the bridge. Only the columns named uuid were added for it.
create type sales.order_status as enum ('new', 'invoiced');
create domain sales.currency as char(3) not null default 'EUR';

create table sales.shops (code varchar(8) primary key);
insert into sales.shops values ('north'), ('south');

create table sales.products (
  id bigint generated always as identity primary key,
  sku varchar(12) not null unique,
  title text not null,
  uuid uuid not null unique default gen_random_uuid()
);
alter table sales.products enable row level security;
create policy office on sales.products to office using (true);

create table sales.prices (
  product_id bigint primary key references sales.products on delete cascade,
  amount numeric(12, 4)
);

create table sales.deliveries (
  uuid uuid primary key default gen_random_uuid(),
  shop varchar(8) not null references sales.shops,
  sku varchar(12) not null,
  quantity integer not null
);

create table sales.orders (
  id bigint generated always as identity primary key,
  shop varchar(8) not null references sales.shops deferrable initially deferred,
  "PlacedAt" timestamptz not null,
  status sales.order_status not null default 'new',
  currency sales.currency,
  tags text[] not null default '{}',
  created timestamp not null default now(),
  uuid uuid unique
);

create table sales.order_lines (
  id bigserial primary key,
  "order" uuid not null references sales.orders (uuid),
  sku varchar(12) not null,
  quantity smallint not null check (quantity > 0),
  price numeric(8, 2) not null check (price >= 0),
  total numeric generated always as (quantity * price) stored,
  uuid uuid unique,
  unique ("order", sku)
);

create table sales.recalls (sku text primary key);
create function sales.check_recall() returns trigger language plpgsql security definer as $$
begin
  if exists (select from sales.recalls where sku = new.sku) then
    raise insufficient_privilege using message = new.sku || ' is recalled';
  end if;
  return new;
end $$;
create trigger recall before insert on sales.order_lines for each row execute function sales.check_recall();

create view sales.report as
  select shop, sku, sum(quantity) as stock, sum(revenue)::bigint as revenue
  from (
    select shop, sku, quantity, 0 as revenue from sales.deliveries
    union all
    select shop, sku, -quantity, 100 * total from sales.order_lines join sales.orders on orders.uuid = "order"
  ) as movements
  group by shop, sku;

grant usage on schema sales to office;
grant all on all tables in schema sales to office;

-- The rest is what the guide adds.
create view bridge.published as
  select uuid, 'product' as kind,
    jsonb_build_object('area', 'all', 'sku', sku, 'title', title, 'cents', 100 * amount) as attributes
  from sales.products join sales.prices on product_id = id
  union all
  select uuid, 'delivery', jsonb_build_object('area', shop, 'sku', sku, 'quantity', quantity) from sales.deliveries;

call bridge.bridge_watch('sales.products');
call bridge.bridge_watch('sales.deliveries');
call bridge.bridge_watch('sales.prices', 'select uuid from sales.products where id = changed.product_id');

grant usage on schema bridge, sales to bridge;
grant select on bridge.published to bridge;
grant select, insert, update, delete on bridge.outbox, bridge.bridge_position, bridge.bridge_rows, bridge.bridge_rejected,
  sales.orders, sales.order_lines to bridge;
grant usage on sales.order_lines_id_seq to bridge;
