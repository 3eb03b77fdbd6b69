// Preloaded into a daemon, this module kills the process after the first commit of the database's migration. That commit
// stores the new format and the migration's progress, and passes through `fs.write` into the write-ahead log.
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";

const PROGRESS_KEY = "migration";

const kill = () => process.kill(process.pid, "SIGKILL");

const { write } = fs;
fs.write = (descriptor, data, ...rest) =>
  write(descriptor, data, ...(Buffer.from(data).includes(PROGRESS_KEY) ? rest.with(-1, kill) : rest));
syncBuiltinESMExports();
