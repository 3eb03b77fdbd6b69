import { expect, it } from "vitest";
import { RecentWarnings } from "./recent-warnings.js";

it("keeps only the error code of a message that could quote an entry", () => {
  const warnings = new RecentWarnings();
  warnings.note({ event: "partner_failed" }, "Cannot reach the hub.");
  warnings.note({ event: "http_request_failed", code: "store_full" }, "PUT /v1/customer/Erika failed");
  warnings.note({ event: "backup_failed", err: { code: "EROFS", message: "Erika" } }, "Erika");
  warnings.note({ event: "a_new_event", code: "Erika Mustermann" }, "Erika");
  expect(warnings.list().map(({ message }) => message)).toEqual(["", "EROFS", "store_full", "Cannot reach the hub."]);
});

it("counts repeated warnings, so that one event cannot evict the others", () => {
  const warnings = new RecentWarnings();
  for (let index = 0; index < 20; index += 1) warnings.note({ event: `event_${index}` }, "");
  for (let index = 0; index < 100; index += 1) warnings.note({ event: "again" }, "");
  expect(warnings.list().map(({ count }) => count)).toEqual([100, 1, 1, 1, 1, 1]);
});
