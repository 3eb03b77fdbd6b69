import * as fc from "fast-check";
import { expect, it } from "vitest";
import { formatCurrent, parseCurrent } from "./current-file.js";

const NAME = "db-0123456789ab";
const whole = Buffer.from(formatCurrent(NAME, "converted"));

it("never mistakes a corrupt or truncated CURRENT file for an older format", async () => {
  const damage = fc.oneof(
    fc.tuple(fc.nat(whole.length - 1), fc.nat(7)).map(([at, bit]) => {
      const bytes = Buffer.from(whole);
      bytes[at] = (bytes[at] ?? 0) ^ (1 << bit);
      return bytes;
    }),
    // Do not truncate right after the name, because a bare name is valid. The first version wrote bare names, and so do
    // people who edit the file by hand.
    fc
      .nat(whole.length - 1)
      .filter((bytes) => bytes > NAME.length + 1)
      .map((bytes) => whole.subarray(0, bytes)),
  );
  await fc.assert(
    fc.property(damage, (bytes) => {
      const found = parseCurrent(bytes.toString());
      if (found.kind === "database" && found.name === NAME) expect(found.format).toBe("converted");
    }),
  );
});

it("reads a hand-written CURRENT file", () => {
  for (const text of [NAME, `${NAME}\n`, `${NAME}\r\n`, `${NAME} \n\n`])
    expect(parseCurrent(text)).toEqual({ kind: "database", name: NAME, format: "first" });
});

it("does not mistake a flipped bit in the format line for a newer version", () => {
  expect(parseCurrent(whole.toString().replace("row", "rov"))).toMatchObject({ kind: "database", format: "converted" });
});
