import type { RecordedTransactionJson } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { historyTable, summaryText, transactionRow } from "./history-lines.js";

const COFFEE = "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b";
const NOW = new Date(2026, 5, 1, 12);
const VIEW = { names: new Map([["s", "repl://headquarters.example.com:8444"]]), now: NOW };

const rowOf = (more: Partial<RecordedTransactionJson> = {}, price: number | string = 0) => {
  const transaction: RecordedTransactionJson = {
    id: "id",
    shortId: "ccbe20e8",
    at: NOW.toISOString(),
    server: "s",
    by: "token price-job",
    isReverted: false,
    summary: { created: 0, changed: 1, deleted: 0, attributes: ["price"] },
    entries: [{ uuid: COFFEE, action: "changed", before: { price: 600 }, after: { price }, merges: {} }],
    ...more,
  };
  return transactionRow(transaction, summaryText(transaction, new Map([[COFFEE, "Coffee"]])), VIEW);
};

it("shows the name and the values of a changed entry on one line of 80 columns", () => {
  expect(historyTable([rowOf()], 80)).toEqual([
    "ID        WHEN      BY               WHAT",
    "ccbe20e8  12:00:00  token price-job  3f2b8c1e (Coffee): price 600 → 0",
  ]);
});

it("truncates the changes column last, and never truncates the 'reverted' label", () => {
  const by = `import ${COFFEE} /var/imports/prices.csv`;
  const old = { by, at: new Date(2026, 0, 31, 12).toISOString(), isReverted: true, areas: ["shop-7", "shop-8"] };
  const lines = historyTable([rowOf(), rowOf(old, "x".repeat(100))], 80);
  expect(lines.map(({ length }) => length <= 80)).toEqual([true, true, true]);
  expect(lines[1]).toContain("price 600 → 0");
  expect(lines[2]).toMatch(/2026-01-31 {2}import prices.* \(from a site; reverted\)$/);
});

it("does not shorten lines when the output is piped", () => {
  expect(historyTable([rowOf()], undefined)[1]).toContain(
    `headquarters.example.com:8444  changed ${COFFEE} (Coffee): price 600 → 0`,
  );
});
