import { expect, it } from "vitest";
import { endsSession } from "./medium-error.js";

it("a socket error ends the session even if its five-letter code looks like a SQLSTATE", () => {
  expect(["EPIPE", "EPERM", "ECONNRESET", "57P01"].map((code) => endsSession({ code }))).toEqual([
    true,
    true,
    true,
    true,
  ]);
  expect(["40001", "XX000", "P0001"].map((code) => endsSession({ code }))).toEqual([false, false, false]);
});
