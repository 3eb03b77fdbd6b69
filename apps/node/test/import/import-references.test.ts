import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { ImportingNode } from "../testing/importing-node.js";
import { installedProgram } from "../testing/installed-program.js";

const csv = (header: string, length: number, rowAt: (id: number) => string): string =>
  `${header}\n${Array.from({ length }, (_, at) => `${at + 1},${rowAt(at + 1)}\n`).join("")}`;

const TOWNS = ["Zug", "Écublens", "Bern"];

const FILES = {
  customer: csv("id,town", 30, (id) => `${TOWNS[id % 3]}`),
  invoice: csv("id,customer", 200, (id) => `${1 + ((id * 7) % 30)}`),
  line: csv("id,invoice,amount", 1_200, (id) => `${1 + ((id * 13) % 200)},${id % 40}.99`),
};

const JOIN = `SELECT round(sum(amount), 2) FROM line JOIN invoice ON line.invoice = invoice.id
  JOIN customer ON invoice.customer = customer.id WHERE town = 'Bern'`;

const sqlite = installedProgram("sqlite3", "sqlite3", "imported references");

it.skipIf(!sqlite)(
  "three related CSV files give the same total through their references as a join in SQLite",
  async () => {
    const importing = await ImportingNode.start();
    const run = async (...words: readonly string[]): Promise<string> => {
      const { exitCode, stdout, stderr } = await importing.node.run(...words);
      expect(exitCode, stderr).toBe(0);
      return stdout;
    };
    const load = (kind: keyof typeof FILES, target?: string) => {
      const reference = target ? ["--reference", `${target}=${target}.id`] : [];
      return importing.importAs(`${kind}.csv`, FILES[kind], "--kind", kind, "--key", "id", ...reference);
    };
    expect(await load("invoice", "customer")).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining("Line 2:"),
    });
    await load("customer");
    const sorted = await run(
      "entry",
      "list",
      "--kind",
      "customer",
      "--search",
      "U",
      "--sort",
      "town",
      "--locale",
      "fr",
    );
    expect([...new Set(sorted.match(/Zug|Écublens|Bern/g))]).toEqual(["Écublens", "Zug"]);

    const printed = [await load("invoice", "customer"), await load("line", "invoice")]
      .map(({ stderr }) => stderr)
      .join();
    expect(printed).toContain("1,200 values");
    expect(printed).toContain("schema set customer.id type=integer index");
    for (const command of printed.match(/schema set .+/g) ?? []) await run(...command.split(" "));
    const filter = 'invoice[customer[town eq "Bern"]]';
    const totals = await run("entry", "totals", "--kind", "line", "--of", "amount", "--filter", filter);

    const imports = Object.keys(FILES).map((kind) => `.import --csv ${kind}.csv ${kind}`);
    const joined = execFileSync(sqlite as string, [":memory:", ...imports, JOIN], { cwd: importing.node.directory });
    expect(totals.split(/\s+/)).toContain(String(Number(joined)));
  },
);
