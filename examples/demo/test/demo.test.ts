import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const DEMO = fileURLToPath(new URL("../dist/demo.js", import.meta.url));

const CITIES = 10_000;

test("the demo joins nodes by token and by certificate, and stops them when it finishes", {
  timeout: 240_000,
}, async () => {
  const demo = spawn(process.execPath, [DEMO, String(CITIES)], { stdio: ["ignore", "pipe", "pipe"] });
  let output = "";
  for (const stream of [demo.stdout, demo.stderr]) {
    stream.setEncoding("utf8").on("data", (text: string) => {
      output += text;
    });
  }
  const [exitCode] = await once(demo, "close");
  expect(exitCode, output).toBe(0);
  expect(output).toMatch(/✔ ready replication=/);
  expect(output).toMatch(/! .*domain/);
  expect(output).toMatch(/✔ Test writes replicated in both directions/);
  const digests = [...output.matchAll(/✔ [ABC]: ([\d,]+) entries, SHA-256 (\w+)/g)];
  expect(digests).toHaveLength(3);
  expect(new Set(digests.map(([, ...said]) => said.join())).size).toBe(1);
  expect(Number(digests[0]?.[1]?.replaceAll(",", ""))).toBeGreaterThan(CITIES);
  process.stdout.write(output);
});
