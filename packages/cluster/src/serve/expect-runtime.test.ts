import { expect, it } from "vitest";
import { expectRuntime } from "./expect-runtime.js";

it("names the runtimes that serve works on, and the one that it refuses", () => {
  expect(() => expectRuntime(process.versions)).not.toThrow();
  expect(() => expectRuntime({ ...process.versions, deno: "2.9.6" })).not.toThrow();
  expect(() => expectRuntime({ ...process.versions, bun: "1.3.0" })).toThrow(/Node\.js and on Deno.*Bun 1\.3\.0/);
});
