import { expect, it } from "vitest";
import { createLogger } from "./logger.js";

it("redacts private keys in messages, fields and errors", () => {
  const body = "QPZRY9X8".repeat(7);
  const pem = ["BEGIN", "END"].map((edge) => `-----${edge} PRIVATE KEY-----`).join(`\n${body}\n`);
  const lines: string[] = [];
  const logger = createLogger("info", { write: (line) => void lines.push(line) });
  for (const key of [`AGE-SECRET-KEY-1${body}`, pem, pem.slice(0, 60)]) logger.error({ key, err: new Error(key) }, key);
  expect(lines.map((line) => JSON.parse(line).level)).toEqual(["error", "error", "error"]);
  expect(lines.join()).not.toContain("QPZRY9X8");
});
