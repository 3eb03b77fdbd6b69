import { randomUUID } from "node:crypto";
import { POSTGRES_BRIDGE_SQL } from "@concordat/concordat/postgres";
import type { PostgresServer } from "@concordat/storage-postgres/testing";
import { type Attributes, expectRows, type Ledger } from "./ledger.js";
import { Seller, type SellerSettings } from "./seller.js";

const TABLES = `
  create table prices (uuid uuid primary key, cents integer not null);
  create table sales (uuid uuid primary key, area text, receipt text, state text, placed_at timestamptz);
  create table lines (uuid uuid primary key, area text, sale uuid, quantity integer);
  create table stocks (uuid uuid primary key, area text, sold integer, voided integer);
  create view bridge.published as
    select uuid, 'price' as kind, jsonb_build_object('area', 'all', 'cents', cents) as attributes from prices;
  call bridge.bridge_watch('public.prices');`;

/** The queries that return each mapped table with the attribute names of its kind. */
const QUERIES_BY_KIND = {
  sale: 'select uuid, area, receipt, state, placed_at as "placedAt" from sales',
  line: "table lines",
  stock: "table stocks",
};

const PRICE_COUNT = 3;

/** Creates the application's tables and the bridge's own schema. */
export const installBridge = async (postgres: PostgresServer): Promise<void> => {
  await postgres.query(`begin; create schema bridge; set local search_path = bridge; ${POSTGRES_BRIDGE_SQL}; commit`);
  await postgres.query(TABLES);
};

/** Throws unless the tables that the bridge writes equal the ledger. */
export const expectBridgedTables = async ({
  ledger,
  postgres,
}: {
  readonly ledger: Ledger;
  readonly postgres: PostgresServer;
}): Promise<void> => {
  for (const [kind, query] of Object.entries(QUERIES_BY_KIND)) {
    const found: readonly Attributes[] = await postgres.query(query);
    const rows = found.map(({ uuid, ...columns }) => ({ uuid: String(uuid), attributes: { kind, ...columns } }));
    const expected = ledger.live().filter(({ attributes }) => attributes.kind === kind);
    expectRows(`the SQL table of the kind ${kind}`, rows, expected);
  }
};

/** Changes prices in SQL, from where the bridge must publish them to every node and tablet. */
export class BackOffice extends Seller {
  readonly #prices = Array.from({ length: PRICE_COUNT }, () => randomUUID());

  constructor(
    settings: SellerSettings,
    private readonly postgres: PostgresServer,
  ) {
    super(settings);
  }

  protected async transact(cents: number): Promise<void> {
    const { ledger, random, timeline } = this.settings;
    const uuid = random.pick(this.#prices);
    await timeline.until("PostgreSQL has a new price", () =>
      this.postgres.query(
        `insert into prices values ('${uuid}', ${cents}) on conflict (uuid) do update set cents = excluded.cents`,
      ),
    );
    ledger.write(uuid, { kind: "price", area: "all", cents });
  }
}
