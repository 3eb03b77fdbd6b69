import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { isFree } from "../../../apps/node/test/testing/free-port.js";
import { reservePorts } from "../../../examples/starter/demo/ports.js";

it("a new demonstration avoids ports that are taken, and an existing one keeps its ports", async () => {
  const start = process.cwd();
  const first = await mkdtemp(join(tmpdir(), "chain-"));
  const second = await mkdtemp(join(tmpdir(), "chain-"));
  vi.stubEnv("PORT", undefined);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    process.chdir(start);
    for (const folder of [first, second]) await rm(folder, { recursive: true });
  });
  const reserveIn = (folder: string) => {
    process.chdir(folder);
    return reservePorts();
  };

  const [one, other] = [await reserveIn(first), await reserveIn(second)];
  expect(other.firstPort).toBeGreaterThan(one.firstPort + 4);
  expect(await isFree(other.firstPort + 4)).toBe(false);
  await expect(reserveIn(second)).rejects.toThrow(`${other.firstPort} to ${other.firstPort + 4}`);

  await Promise.all([one.release(), other.release()]);
  const again = await reserveIn(second);
  await again.release();
  expect(again.firstPort).toBe(other.firstPort);
});
