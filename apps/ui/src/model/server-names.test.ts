import { expect, it } from "vitest";
import { siteAnswer, statusAnswer } from "../testing/status-answer.js";
import { serverNames } from "./server-names.js";

it("finds a site's name by any of its UUIDs, even if the site has never connected to this node", () => {
  const names = serverNames(statusAnswer(), [siteAnswer("shop-7", { siteTag: "0123456789ab" })]);
  expect(names.get("c577b940-0000-4000-8000-0123456789ab")).toBe("shop-7");
  expect(names.get("11111111-0000-4000-9999-0123456789ab")).toBe("shop-7");
  expect(names.get("c577b940-0000-4000-8000-ba9876543210")).toBeUndefined();
});
