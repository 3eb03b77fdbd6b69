import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { cityLines } from "../../src/cities.js";
import { DemoNode } from "../../src/demo-node.js";
import { type PeakMemory, watchMemory } from "../../src/memory-watch.js";
import { mebibytes } from "../../src/story.js";

const SMALL = 10_000;
/**
 * The allowed extra memory for the larger refresh. Node.js frees buffers only after about 64 MiB have accumulated, and
 * a refresh of 10,000 entries never allocates that much. A refresh that kept everything in memory would need 250 MiB
 * more.
 */
const GROWTH_BYTES_MAX = 128 * 2 ** 20;

interface RefreshPeaks {
  readonly supplier: PeakMemory;
  readonly consumer: PeakMemory;
}

describe.runIf(process.platform === "linux")("a refresh of the real data set", () => {
  test("a refresh of all cities needs little more memory than a refresh of 10,000 entries", {
    timeout: 300_000,
  }, async () => {
    const lines = cityLines();
    const small = await refreshPeaks(lines.slice(0, SMALL));
    const whole = await refreshPeaks(lines);
    for (const side of ["supplier", "consumer"] as const) {
      report(side, SMALL, small[side]);
      report(side, lines.length, whole[side]);
      expect(whole[side].privateBytes - small[side].privateBytes).toBeLessThan(GROWTH_BYTES_MAX);
    }
  });
});

const report = (side: string, entries: number, { privateBytes, residentBytes }: PeakMemory): void => {
  const text = `${side}, ${entries} entries: peak private memory ${mebibytes(privateBytes)}, peak resident memory ${mebibytes(residentBytes)}`;
  process.stdout.write(`${text}\n`);
};

/**
 * Imports the data into one node, restarts it so that only the refresh is measured, and refreshes another node from it.
 */
const refreshPeaks = async (lines: readonly string[]): Promise<RefreshPeaks> => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-memory-"));
  const a = new DemoNode("A", directory);
  const b = new DemoNode("B", directory);
  try {
    for (const node of [a, b]) await node.reservePort(0);
    for (const node of [a, b]) await node.init();
    const certificates = [await a.certificateLine(), await b.certificateLine()] as const;
    await a.addPartner(b, certificates[1]);
    await b.addPartner(a, certificates[0]);
    for (const node of [a, b]) await node.start();
    expect((await a.run(["import", "-"], { stdin: `${lines.join("\n")}\n` })).exitCode).toBe(0);
    await a.stop();
    await a.start();
    const watches = [watchMemory(a.pid ?? 0), watchMemory(b.pid ?? 0)] as const;
    await b.succeed("refresh-replication-consumer");
    const [supplier, consumer] = await Promise.all(watches.map((watch) => watch.stop()));
    expect(await b.json("digest")).toEqual(await a.json("digest"));
    return { supplier, consumer } as RefreshPeaks;
  } finally {
    await Promise.all([a.stop(), b.stop()]);
    await rm(directory, { recursive: true, force: true });
  }
};
