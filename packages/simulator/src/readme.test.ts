import { readFileSync } from "node:fs";
import { expect, test, vi } from "vitest";
import { simulate } from "./index.js";

const AsyncFunction = (async () => undefined).constructor as new (...code: string[]) => (...args: unknown[]) => unknown;

test("the simulator README's example runs without a violation", async () => {
  const readme = readFileSync(new URL("../README.md", import.meta.url), "utf8");
  const example = /```ts\n(?<code>.*?)```/s.exec(readme)?.groups?.code ?? "";
  const log = vi.fn();
  await new AsyncFunction("simulate", "console", example.replace(/^import .*$/m, ""))(simulate, { log });
  expect(log).toHaveBeenCalledWith(expect.stringMatching(/changes, converged after \d+ rounds/));
}, 240_000);
