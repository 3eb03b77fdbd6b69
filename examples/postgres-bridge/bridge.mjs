// Maps the shops' kinds to tables. The view `published` in schema.sql is the mapping in the other direction.
import { postgresBridge } from "concordat/postgres";

/** The kinds that PostgreSQL owns. */
const PUBLISHED_KINDS = ["product", "delivery", "customer", "status"];

/** The kinds that the shops own, with the table and the columns for each. Orders come before their lines. */
const TABLES = {
  registration: { name: "registrations", toColumns: ({ email, name }) => ({ email, name }) },
  order: {
    name: "orders",
    toColumns: ({ area, placedAt }, entry) => ({ shop: area, placed_at: placedAt, ...auditColumns(entry) }),
  },
  line: {
    name: "order_lines",
    toColumns: ({ order, sku, quantity, cents }, entry) => ({
      order_uuid: order,
      sku,
      quantity,
      cents,
      ...auditColumns(entry),
    }),
  },
};

/** The bridge does not need these columns, but the view uses `archived` to withdraw the status of an expired order. */
const auditColumns = ({ createdAt, isArchived }) => ({ created: createdAt, archived: isArchived });

/** Returns the bridge. It keeps all of its state in the databases, so it can be created any number of times. */
export const createBridge = (pool, searchPath) =>
  postgresBridge({ pool, searchPath, published: PUBLISHED_KINDS, tables: TABLES });

/** Copies the pending changes in both directions. */
export const catchUp = (db, pool) => createBridge(pool).catchUp(db);

/** Returns an archive for a retention rule. Retention deletes an order only after PostgreSQL has stored it. */
export const postgresArchive = (pool) => createBridge(pool).archive;
