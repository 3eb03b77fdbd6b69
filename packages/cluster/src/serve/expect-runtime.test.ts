import { expect, it } from "vitest";
import { expectRuntime } from "./expect-runtime.js";

it("accepts Node.js and Deno, and rejects Bun with an explanation", () => {
  expect(() => expectRuntime(process.versions)).not.toThrow();
  expect(() => expectRuntime({ ...process.versions, deno: "2.9.6" })).not.toThrow();
  expect(() => expectRuntime({ ...process.versions, bun: "1.3.0" })).toThrow(/Bun 1\.3\.0.*Node\.js or Deno/);
});
