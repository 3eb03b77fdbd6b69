// A soak run preloads this file into every node. After each SIGUSR2, it writes a heap snapshot and then a report.
const { renameSync, writeFileSync } = require("node:fs");
const { setImmediate: nextTurn } = require("node:timers/promises");
const { setFlagsFromString, writeHeapSnapshot } = require("node:v8");
const { runInNewContext } = require("node:vm");

const reportFile = process.env.CONCORDAT_CHAOS_MEMORY_FILE;
let sampleCount = 0;

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc");

process.on("SIGUSR2", async () => {
  collectGarbage();
  // Finalizers run in a later turn, and what they release needs another collection.
  await nextTurn();
  collectGarbage();
  const externalBytes = process.memoryUsage().external;
  sampleCount += 1;
  const snapshotFile = writeHeapSnapshot(`${reportFile}-${sampleCount}.heapsnapshot`);
  writeFileSync(`${reportFile}.partial`, JSON.stringify({ externalBytes, snapshotFile }));
  renameSync(`${reportFile}.partial`, reportFile);
});
