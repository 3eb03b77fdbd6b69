// Preloaded into a daemon, this module kills the process between two steps of the database's migration. The migration
// stores its progress before each step, and every such commit passes through `fs.write` into the write-ahead log.
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";

const PROGRESS = '{"step":';
const STEPS_BEFORE_KILL = 2;

const { write } = fs;
let steps = 0;
fs.write = (descriptor, data, ...rest) => {
  if (Buffer.from(data).includes(PROGRESS) && steps++ === STEPS_BEFORE_KILL) process.kill(process.pid, "SIGKILL");
  return write(descriptor, data, ...rest);
};
syncBuiltinESMExports();
