// Copies products and deliveries from PostgreSQL to a full node, and orders in the other direction. Every step is safe
// to repeat, so the process may be killed at any time.

const BATCH_SIZE = 500;

/** The kinds that PostgreSQL owns. The view `published` defines their attributes. */
const PUBLISHED_KINDS = ["product", "delivery"];

/** The kinds that the shops own, with the table and the columns for each. */
const TABLES = {
  order: { name: "orders", toColumns: ({ area, placedAt }) => ({ shop: area, placed_at: placedAt }) },
  line: {
    name: "order_lines",
    toColumns: ({ order, sku, quantity, cents }) => ({ order_uuid: order, sku, quantity, cents }),
  },
};

/** Copies the changes in both directions until none are left. */
export const catchUp = async (db, pool) => {
  let published = [];
  do {
    while (await inTransaction(pool, (sql) => importChanges(db, sql)));
    // The stored position is now past these writes, so the feed reports a reset if the node ever loses them.
    if (published.length > 0) await pool.query("delete from outbox where id = any($1)", [published]);
    published = await inTransaction(pool, (sql) => publishOutbox(db, sql));
  } while (published.length > 0);
};

/** Returns an archive for a retention rule. Retention deletes an order only after its rows are marked as archived. */
export const postgresArchive = (pool) => (rows) => inTransaction(pool, (sql) => storeEntries(sql, rows, true));

/** Runs one SQL transaction at a time, so that older values never overwrite newer values. */
const inTransaction = async (pool, work) => {
  const sql = await pool.connect();
  try {
    await sql.query("begin; select pg_advisory_xact_lock('bridge_position'::regclass::oid::bigint)");
    const result = await work(sql);
    await sql.query("commit");
    sql.release();
    return result;
  } catch (error) {
    sql.release(true); // Closing the connection rolls the transaction back.
    throw error;
  }
};

/** Publishes a batch of the outbox, and returns its IDs. There is no cursor, because a lower ID can commit later. */
const publishOutbox = async (db, sql) => {
  const { rows } = await sql.query("select id, uuid from outbox order by id limit $1", [BATCH_SIZE]);
  await publish(db, sql, [...new Set(rows.map(({ uuid }) => uuid))]);
  return rows.map(({ id }) => id);
};

/** Makes these entries equal to their current rows. An entry that is already equal is not written. */
const publish = async (db, sql, uuids) => {
  if (uuids.length === 0) return;
  const { rows } = await sql.query("select * from published where uuid = any($1)", [uuids]);
  const rowsByUuid = new Map(rows.map((row) => [row.uuid, row]));
  await db.transact(async (tx) => {
    for (const uuid of uuids) {
      const [row, entry] = [rowsByUuid.get(uuid), await tx.get(uuid)];
      if (row && entry) await tx.kinds[row.kind].modify(uuid, withoutNulls(row.attributes));
      else if (row) await tx.kinds[row.kind].create(withoutNulls(row.attributes), { uuid, again: true });
      else if (PUBLISHED_KINDS.includes(entry?.attributes.kind)) await tx.delete(uuid);
    }
  });
};

const withoutNulls = (row) => Object.fromEntries(Object.entries(row).map(([key, value]) => [key, value ?? undefined]));

/** Stores a batch of the change feed together with the feed's position. Returns whether there were any changes. */
const importChanges = async (db, sql) => {
  const [{ position }] = (await sql.query("select position from bridge_position")).rows;
  const feed = db.changes({ after: position ?? undefined, follow: false });
  const entriesByUuid = new Map();
  let isReset = position === null;
  for await (const change of feed) {
    if (change.kind === "reset") isReset = true;
    else entriesByUuid.set(change.uuid, change.entry);
    if (isReset || entriesByUuid.size === BATCH_SIZE) break;
  }
  if (isReset) await compareEverything(db, sql);
  else await applyChanges(db, sql, entriesByUuid);
  if (feed.position !== position) await sql.query("update bridge_position set position = $1", [feed.position]);
  return isReset || entriesByUuid.size > 0;
};

/** Applies the current state of some entries. The state of a deleted entry is `undefined`. */
const applyChanges = async (db, sql, entriesByUuid) => {
  const [live, deleted, owned] = [[], [], []];
  for (const [uuid, entry] of entriesByUuid) {
    if (!entry) deleted.push(uuid);
    else if (PUBLISHED_KINDS.includes(entry.attributes.kind)) owned.push(uuid);
    // A line's reference is hidden until its order has arrived.
    else live.push({ ...entry, kind: entry.attributes.kind, rest: entry.hiddenValues });
  }
  await storeEntries(sql, live, false);
  // A deletion has no kind, so it goes to every table.
  for (const { name } of Object.values(TABLES)) await deleteRows(sql, name, deleted);
  for (const uuid of owned) await mergeCopies(db, uuid);
  // If anybody else has changed an entry that PostgreSQL owns, PostgreSQL's values return.
  await publish(db, sql, [...owned, ...deleted]);
};

/** After a restore, a shop can return an entry that the bridge has meanwhile created again for another shop. */
const mergeCopies = async (db, uuid) => {
  for (const { id, kind } of (await db.conflicts({ uuid })).conflicts)
    if (kind === "creation") await db.resolveConflict(id, { action: "merge" });
};

const storeEntries = async (sql, entries, archived) => {
  for (const [kind, { name, toColumns }] of Object.entries(TABLES)) {
    const rows = entries
      .filter((entry) => entry.kind === kind)
      .map(({ uuid, createdAt, attributes, rest }) => ({
        uuid,
        created: createdAt,
        archived,
        ...toColumns({ ...rest, ...attributes }),
      }));
    if (rows.length === 0) continue;
    const updates = ["created", ...Object.keys(toColumns({}))].map((column) => `${column} = excluded.${column}`);
    await sql.query(
      `insert into ${name} select * from jsonb_populate_recordset(null::${name}, $1)
       on conflict (uuid) do update set ${updates.join()}, archived = ${name}.archived or excluded.archived`,
      // PostgreSQL cannot store the character NUL, and one such string would stop the bridge.
      [JSON.stringify(rows, (_, value) => (typeof value === "string" ? value.replaceAll("\0", "\ufffd") : value))],
    );
  }
};

const deleteRows = async (sql, table, uuids) => {
  if (uuids.length > 0) await sql.query(`delete from ${table} where uuid = any($1) and not archived`, [uuids]);
};

/** Compares both databases, at the first start and whenever the feed cannot tell what has changed. */
const compareEverything = async (db, sql) => {
  await sql.query("insert into outbox (uuid) select uuid from published");
  let after;
  do {
    const { entries, next } = await db.list({ after, limit: BATCH_SIZE });
    await applyChanges(db, sql, new Map(entries.map((entry) => [entry.uuid, entry])));
    after = next;
  } while (after);
  for (const { name } of Object.values(TABLES)) await removeDeletedRows(db, sql, name);
};

/** Removes the rows whose entries were deleted. A row stays if the node has only lost the entry, as after a restore. */
const removeDeletedRows = async (db, sql, table) => {
  await sql.query(`declare stored cursor for select uuid, created from ${table} where not archived`);
  for (;;) {
    const { rows } = await sql.query(`fetch ${BATCH_SIZE} from stored`);
    if (rows.length === 0) break;
    const entries = await db.getMany(rows.map(({ uuid }) => uuid));
    const versions = db.ruv();
    const deleted = [];
    for (const { uuid, created } of rows.filter((_, index) => !entries[index])) {
      const hasSeenCreation = created.ts <= (versions.get(created.server)?.seen ?? 0);
      if (hasSeenCreation || (await db.lookup(uuid)).kind === "tombstone") deleted.push(uuid);
    }
    await deleteRows(sql, table, deleted);
  }
  await sql.query("close stored");
};
