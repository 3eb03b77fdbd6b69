import { expect, test } from "vitest";
import { auditSales, HOUR_MS } from "./ledger.js";

const auditListedSale = ({ ageHours, sold }: { ageHours: number; sold: number }) => {
  const sale = { label: "sale 1", uuid: "sale", product: "tea", amount: 1, mayDepend: false, confirmedMs: 0 };
  auditSales([sale], {
    hasGap: false,
    nowMs: ageHours * HOUR_MS,
    onNode: [{ uuid: "tea", kind: "product", attributes: { sold } }],
    rejected: [{ uuid: "sale", mayHaveBeenApplied: true }],
  });
};

test("a client may list an expired sale that the node lacks", () => {
  expect(() => auditListedSale({ ageHours: 7 * 24, sold: 0 })).not.toThrow();
});

test.for([
  { ageHours: 5 * 24, sold: 0 },
  { ageHours: 7 * 24, sold: 1 },
])("a client must not list a sale that it can resend, or that the node has: %o", (state) => {
  expect(() => auditListedSale(state)).toThrow("lists sale 1 as rejected");
});
