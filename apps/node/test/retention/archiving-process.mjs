// Archives all orders of a database, and is killed after a given number of steps. A step ends before or after a file
// operation or a commit. Usage: node archiving-process.mjs DIRECTORY KINDS_JSON STEPS
import files from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";

const [directory, kinds, steps] = process.argv.slice(2);
let stepsLeft = Number.POSITIVE_INFINITY;

const step = () => {
  stepsLeft -= 1;
  if (stepsLeft < 0) process.kill(process.pid, "SIGKILL");
};

const countSteps = (owner, name) => {
  const call = owner[name];
  owner[name] = async function (...args) {
    step();
    const result = await call.apply(this, args);
    step();
    return result;
  };
};

const handle = await files.open(process.argv[1]);
countSteps(Object.getPrototypeOf(handle), "writeFile");
await handle.close();
for (const name of ["link", "rename", "unlink"]) countSteps(files, name);
syncBuiltinESMExports();

const { lmdbStorage, openReplica, systemClock } = await import("@concordat/concordat");
const { parquetArchive } = await import("@concordat/concordat/archive");

const storage = lmdbStorage(join(directory, "data"));
const openStore = storage.openStore.bind(storage);
storage.openStore = async (...args) => {
  const store = await openStore(...args);
  countSteps(store, "commit");
  return store;
};
const retention = { order: { by: "at", archive: parquetArchive(join(directory, "archive")) } };
// The job does not rest between steps if the monotonic clock stands still.
const clock = { ...systemClock, monotonicMs: () => 0 };
const db = await openReplica({ storage, clock, kinds: JSON.parse(kinds), retention });
stepsLeft = Number(steps);
await db.runRetention({ includeRecent: true });
stepsLeft = Number.POSITIVE_INFINITY;
await db.close();
