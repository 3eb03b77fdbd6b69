import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { findPasteHazards } from "../../../scripts/testing/paste-hazards.js";

const DEMO = fileURLToPath(new URL("../dist/demo.js", import.meta.url));

const CITIES = 10_000;

test("the demo joins nodes by token and by certificate, although other programs take ports, and stops the nodes when it finishes", {
  timeout: 240_000,
}, async () => {
  const demo = spawn(process.execPath, [DEMO, String(CITIES)], { stdio: ["ignore", "pipe", "pipe"] });
  let output = "";
  for (const stream of [demo.stdout, demo.stderr]) {
    stream.setEncoding("utf8").on("data", (text: string) => {
      output += text;
    });
  }
  const take = (port: number): void => {
    const rival = createServer((socket) => socket.destroy()).on("error", () => undefined);
    rival.listen(port, "127.0.0.1");
    onTestFinished(() => void rival.close());
  };
  // One program takes the preferred ports of B and C once the demo has started. Another tries each announced port.
  demo.stdout.once("data", () => [8445, 8446].forEach(take));
  demo.stdout.on("data", (text: string) => {
    for (const [, port] of text.matchAll(/init --origin repl:\/\/localhost:(\d+)/g)) take(Number(port));
  });
  const [exitCode] = await once(demo, "close");
  expect(exitCode, output).toBe(0);
  expect((output.match(/(?<=^ +\$ ).*/gm) ?? []).flatMap(findPasteHazards)).toEqual([]);
  expect(output).toMatch(/✔ ready replication=/);
  expect(output).toMatch(/! .*domain/);
  expect(output).toMatch(/✔ Test writes replicated in both directions/);
  const digests = [...output.matchAll(/✔ [ABC]: ([\d,]+) entries, SHA-256 (\w+)/g)];
  expect(digests).toHaveLength(3);
  expect(new Set(digests.map(([, ...said]) => said.join())).size).toBe(1);
  expect(Number(digests[0]?.[1]?.replaceAll(",", ""))).toBeGreaterThan(CITIES);
  process.stdout.write(output);
});
