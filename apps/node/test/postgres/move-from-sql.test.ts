// Fills PostgreSQL and SQLite with the same tables, and runs the commands of the recipe "Move from a SQL database".
import { execFileSync } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { startPostgres } from "@concordat/storage-postgres/testing";
import { afterAll, expect, it } from "vitest";
import { installedProgram } from "../testing/installed-program.js";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";
import { POSTGRES_PROGRAMS } from "../testing/psql.js";

const server = await startPostgres();
afterAll(() => server?.stop());
const sqlite = installedProgram("sqlite3", "sqlite3", "moving from SQLite");

const guide = await readFile(new URL("../../../../docs/guides/import-and-export.md", import.meta.url), "utf8");
const recipe = guide.split(/^## /m).find((section) => section.startsWith("Move from a SQL database")) ?? "";
const [fromPostgres = "", fromSqlite = "", declarations = "", imports = "", exportCycle = "", importCycle = ""] =
  recipe.match(/(?<=```sh\n).*?(?=```)/gs) ?? [];

const SKUS = ["7", "007", "1.10", "1.1", "T-1"];
const customerId = (at: number): string => `'0190F6E4-7D2A-7C3E-9F00-${String(at).padStart(12, "A")}'`;
const invoiceId = (at: number): bigint => 9_223_372_036_854_775_807n - BigInt(at);

const insert = (table: string, length: number, rowAt: (at: number) => readonly unknown[]): string =>
  `insert into ${table} values ${Array.from({ length }, (_, at) => `(${rowAt(at).join()})`).join()};`;

const TABLES = [
  "create table customer (id uuid primary key, name text, referrer uuid references customer, active boolean, joined timestamp);",
  "create table product (sku text primary key, title text);",
  "create table invoice (id bigint primary key, customer uuid references customer, issued timestamptz);",
  "create table line (invoice bigint references invoice, product text references product, amount numeric(10, 2), primary key (invoice, product));",
  insert("customer", 12, (at) => [
    customerId(at),
    at === 5 ? "null" : `'Müller, "Jo";\nno. ${at}'`,
    at < 9 ? customerId(at + 3) : "null",
    at === 7 ? "null" : at % 2 === 0,
    `'2024-07-01 ${10 + at}:00:00'`,
  ]),
  insert("product", SKUS.length, (at) => [`'${SKUS[at]}'`, `'Tea ${at}'`]),
  insert("invoice", 200, (at) => [
    invoiceId(at),
    at % 50 === 0 ? "null" : customerId(at % 12),
    `'2024-03-05 ${10 + (at % 10)}:30:00.123456+01:00'`,
  ]),
  insert("line", 600, (at) => [
    invoiceId(Math.floor(at / 3)),
    `'${SKUS[at % 5]}'`,
    at === 9 ? "null" : `${at * 7 - 20}.35`,
  ]),
].join("\n");

const ROWS = 12 + SKUS.length + 200 + 600;

const TOTAL = `select round(sum(amount), 2) from line
  join invoice on invoice.id = line.invoice
  left join customer on customer.id = invoice.customer
  left join customer as referrer on referrer.id = customer.referrer`;

/** Pairs of equivalent conditions in Concordat and in SQL. */
const CONDITIONS = [
  ['product[sku eq "007"]', "product = '007'"],
  ['product[sku eq "1.1"]', "product = '1.1'"],
  [`invoice[id eq "${invoiceId(1)}"]`, `invoice.id = ${invoiceId(1)}`],
  ['invoice[issued lt "2024-03-05T12:00:00.000Z"]', "issued < '2024-03-05 13:00:00+01:00'"],
  ['invoice[customer[joined eq "2024-07-01T12:00:00.000Z"]]', "customer.joined = '2024-07-01 14:00:00'"],
  ["invoice[customer[active eq false]]", "not customer.active"],
  ["invoice[customer[referrer[active eq true]]]", "referrer.active"],
] as const;

const withSeparator = (csv: string, separator: string): string =>
  csv.replace(/"[^"]*"|,/g, (match) => (match === "," ? separator : match));

/** Other ways to save the same files. */
const DIALECTS: Readonly<Record<string, (csv: string) => string>> = {
  unchanged: (csv) => csv,
  tabs: (csv) => withSeparator(csv, "\t"),
  "decimal commas": (csv) => withSeparator(csv, ";").replaceAll(".35", ",35"),
  "a byte order mark and CRLF": (csv) =>
    `\ufeff${csv.replace(/"[^"]*"|\r?\n/g, (match) => (match.startsWith('"') ? match : "\r\n"))}`,
};

const commandsIn = (block: string): string[][] =>
  block
    .replaceAll("\\\n", "")
    .trim()
    .split("\n")
    .map((line) => line.split(/ +/).slice(1));

/** Imports all files in a dialect, and adds up the outcomes. */
const importAll = async (node: TestNode, rewrite = (csv: string) => csv, hasPrevious = false) => {
  const total = { created: 0, changed: 0, same: 0 };
  for (const words of commandsIn(imports)) {
    const file = join(node.directory, words[1] ?? "");
    const exported = await readFile(file, "utf8");
    await writeFile(file, rewrite(exported));
    const counts = await node.json<typeof total>(...words, ...(hasPrevious ? ["--previous", `${file}.last`] : []));
    for (const path of [file, `${file}.last`]) await writeFile(path, exported);
    for (const outcome of ["created", "changed", "same"] as const) total[outcome] += counts[outcome];
  }
  return total;
};

const PSQL = 'psql "$DATABASE_URL" --no-psqlrc --tuples-only --set=ON_ERROR_STOP=1';

/** Starts a node, and returns it with a function that runs a script in the node's directory. */
const startWithShell = async () => {
  const node = await createNode();
  await node.start();
  const env = {
    ...process.env,
    PATH: `${POSTGRES_PROGRAMS}:${process.env.PATH}`,
    DATABASE_URL: server?.url,
    PGTZ: "America/Sao_Paulo",
  };
  const shell = (script: string, input?: string): string =>
    execFileSync("sh", ["-ec", script], { cwd: node.directory, env, input, encoding: "utf8" });
  return { node, shell };
};

const followRecipe = async (client: string, exportTables: string): Promise<void> => {
  const { node, shell } = await startWithShell();
  const expectEqualTotals = async (): Promise<void> => {
    for (const [filter, where] of CONDITIONS) {
      const { sum } = await node.json<{ sum: number }>(
        "entry",
        "totals",
        "--kind",
        "line",
        "--of",
        "amount",
        "--filter",
        filter,
      );
      expect(sum, filter).toBeCloseTo(Number.parseFloat(shell(client, `${TOTAL} where ${where};`)));
    }
  };
  shell(client, TABLES);
  shell(exportTables);
  for (const words of commandsIn(declarations)) await node.json(...words);
  expect(await importAll(node)).toEqual({ created: ROWS, changed: 0, same: 0 });
  await expectEqualTotals();

  const before = await node.export();
  for (const [name, rewrite] of Object.entries(DIALECTS))
    expect(await importAll(node, rewrite), name).toEqual({ created: 0, changed: 0, same: ROWS });
  expect(await node.export()).toBe(before);

  shell(client, `update line set amount = 99.5 where invoice = ${invoiceId(1)} and product = '1.1';`);
  shell(exportTables);
  expect(await importAll(node, undefined, true)).toEqual({ created: 0, changed: 1, same: ROWS - 1 });
  await expectEqualTotals();
};

it.skipIf(!server)("the tables of a PostgreSQL database import as psql exports them", () =>
  followRecipe(PSQL, fromPostgres),
);

it.skipIf(!sqlite)("the tables of a SQLite database import as sqlite3 exports them", () =>
  followRecipe("sqlite3 -bail shop.db", fromSqlite),
);

it.skipIf(!server)("two tables that refer to each other import with all their references", async () => {
  const { node, shell } = await startWithShell();
  shell(
    PSQL,
    `create table team (id integer primary key, name text, leader integer);
     create table employee (id integer primary key, team integer references team);
     insert into team values (1, 'Sales', 20), (2, 'Stores', 10);
     insert into employee values (10, 2), (20, 1), (30, 1);`,
  );
  shell(exportCycle);
  for (const words of commandsIn(importCycle)) await node.json(...words);
  const filter = 'team[leader[team[name eq "Sales"]]]';
  expect(await node.json("entry", "totals", "--kind", "employee", "--of", "id", "--filter", filter)).toMatchObject({
    sum: 50,
  });
});
