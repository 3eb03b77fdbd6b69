import { expect, it } from "vitest";
import { selectNodes } from "./node-query.js";
import type { NodeRow } from "./node-rows.js";

it("sorts nodes by the numbers in their versions", () => {
  const ascending = ["0.9.0+99999999", "0.10.0+7339533d", "1.0.0+00000000", "1.2.0", "1.10.0"];
  const rows = ascending.map((version) => ({ label: "node", version }) as NodeRow).reverse();
  expect(selectNodes(rows, { sort: "Version" }).map(({ version }) => version)).toEqual(ascending);
});
