// Kills a process at random steps of archiving, edits the surviving entries, and changes the schema halfway. DuckDB
// must then return each entry once, with its last values.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Kinds, openReplica, type Transaction } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { afterAll, beforeAll, expect, it } from "vitest";
import { queryArchive } from "../testing/duckdb.js";
import { FIRST_SEED, seededFraction } from "./seeds.js";

const KILLS = Number(process.env.CONCORDAT_RETENTION_KILLS ?? 6);
const PROGRAM = fileURLToPath(new URL("archiving-process.mjs", import.meta.url));

const COMMON = {
  at: { type: "date", ordered: true },
  day: { type: "string", format: "day" },
  text: { type: "string" },
  cents: { type: "integer" },
  weight: { type: "number" },
  paid: { type: "boolean" },
  scan: { type: "bytes" },
  tags: { type: "string", merge: "set" },
  codes: { type: "json", merge: "map" },
  views: { merge: "counter" },
} as const;
const line = { order: { reference: "order", belongs: "cascade" } } as const;
const BEFORE: Kinds = { order: { ...COMMON, dropped: { type: "string" } }, line };
const AFTER: Kinds = { order: { ...COMMON, serial: { type: "integer" } }, line };
/** The schema of the application version that writes. Each archiving version lacks one of its attributes. */
const WRITING: Kinds = { order: { ...COMMON, dropped: { type: "string" }, serial: { type: "json" } }, line };

const directory = mkdtempSync(join(tmpdir(), "concordat-archive-"));
const archive = join(directory, "archive");
/** The expected row of each order, and the order of each line. */
const orders = new Map<string, Record<string, unknown>>();
const lines = new Map<string, string>();

const addOrder = async (transaction: Transaction, hasSerial: boolean): Promise<void> => {
  const number = orders.size;
  const serial = hasSerial ? number : 2n ** 63n - 1n - BigInt(number);
  const plain = {
    at: new Date(Date.UTC(2020, number % 2, 1) + number),
    text: ["", "\uFEFFß😀\0", `order ${number}`][number % 3] as string,
    weight: number / 7,
    paid: number % 2 === 0,
    scan: Buffer.of(0xff, 0, number % 256),
    dropped: "old",
  };
  const cents = Number.MAX_SAFE_INTEGER - number;
  const codes = { max: 2n ** 64n - 1n, raw: Uint8Array.of(1, 2, 3) };
  const others = { cents, codes, day: "1969-12-31", serial, tags: ["a", "b"], views: 3 };
  const uuid = await transaction.create({ kind: "order", ...plain, ...others });
  orders.set(uuid, {
    ...plain,
    // DuckDB's client would drop a byte order mark at the start of a string, so the queries add a prefix.
    text: `>${plain.text}`,
    cents: BigInt(cents),
    codes: '{"max":{"$integer":"18446744073709551615"},"raw":{"$bytes":"AQID"}}',
    day: new Date("1969-12-31"),
    serial: BigInt(serial),
    tags: '["a","b"]',
    views: 3n,
  });
  lines.set(await transaction.create({ kind: "line", order: uuid }), uuid);
};

/** Removes a tag from some orders that survived the last kill, and adds orders. */
const write = async (kinds: Kinds): Promise<void> => {
  const db = await openReplica({ storage: lmdbStorage(join(directory, "data")), kinds: WRITING });
  const { entries } = await db.list({ limit: 10 });
  const surviving = (await db.count()) / 2;
  await db.transact(async (transaction) => {
    for (const { uuid } of entries.filter((entry) => orders.has(entry.uuid))) {
      await transaction.modify(uuid, { tags: { remove: ["b"] } });
      orders.set(uuid, { ...orders.get(uuid), tags: '["a"]' });
    }
    for (let count = Math.min(surviving, 22); count < 24; count += 1) await addOrder(transaction, kinds === AFTER);
  });
  await db.close();
};

/** Returns whether the process was killed. */
const archiveUntil = (kinds: Kinds, steps: number): boolean => {
  const args = [PROGRAM, directory, JSON.stringify(kinds), String(steps)];
  const { signal, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
  expect(stderr).toBe("");
  return signal === "SIGKILL";
};

beforeAll(async () => {
  mkdirSync(archive);
  const fraction = seededFraction(FIRST_SEED);
  for (let kills = 0; kills < KILLS;) {
    const kinds = kills < KILLS / 2 ? BEFORE : AFTER;
    await write(kinds);
    if (archiveUntil(kinds, Math.floor(fraction() * 44))) kills += 1;
  }
  archiveUntil(AFTER, Number.POSITIVE_INFINITY);
}, 3_600_000);

afterAll(() => rmSync(directory, { recursive: true, force: true }));

it(`DuckDB returns each entry once with equal values after ${KILLS} kills`, async () => {
  // An attribute is in `_rest` for as long as it is not declared.
  const rows = await queryArchive(
    archive,
    `select * exclude (_date, _created, _changed, _rest) replace (
       '>' || text as text,
       coalesce(dropped, _rest ->> 'dropped') as dropped,
       coalesce(serial, (_rest ->> '/serial/$integer')::bigint) as serial
     ) from "order"`,
  );
  expect(rows).toHaveLength(orders.size);
  for (const { _uuid, scan, ...row } of rows)
    expect({ ...row, scan: Buffer.from(scan as Uint8Array) }).toEqual(orders.get(_uuid as string));
  const found = await queryArchive(archive, "from line");
  expect(found.map(({ _uuid, order }) => [_uuid, order]).sort()).toEqual([...lines].sort());
  const [stored] = await queryArchive(archive, `select count(*) as count from '${archive}/order/*/*.parquet'`);
  expect(stored?.count, "the rows including duplicates").toBeGreaterThan(orders.size);
});

it.runIf(process.env.CONCORDAT_RETENTION_SPARK)(
  "the manual's PySpark program returns the same rows",
  async () => {
    const page = readFileSync(new URL("../../../../docs/reference/retention.md", import.meta.url), "utf8");
    const [, program = ""] = /```python\n(.*?)```/s.exec(page) ?? [];
    const columns = [
      ...["_uuid", "_rest", "'>' || text as text", "weight", "paid", "tags", "codes", "dropped", "hex(scan) as scan"],
      ...["cents", "serial", "views", "day"].map((name) => `cast(${name} as string) as ${name}`),
    ];
    const print = `import json
rows = orders.selectExpr(${JSON.stringify(columns)} + ["unix_millis(at) as ms"]).orderBy("_uuid").collect()
print(json.dumps([row.asDict() for row in rows]))`;
    const env = { ...process.env, SPARK_LOCAL_IP: "127.0.0.1" };
    const output = execFileSync("python3", ["-c", program + print], { cwd: directory, env, maxBuffer: 2 ** 28 });
    const sql = `select ${columns.join()}, epoch_ms("at")::double as ms from "order" order by _uuid`;
    expect(JSON.parse(output.toString().trim().split("\n").at(-1) ?? "")).toEqual(await queryArchive(archive, sql));
  },
  600_000,
);
