// A workaround for Wine, which real Windows does not need. LMDB maps more of a file than the file contains, and Wine
// cannot do that. This preload makes LMDB map the file in chunks, and extends the file in advance.
const { statSync, truncateSync } = require("node:fs");

const MDB_REMAP_CHUNKS = 0x4000000;
const FILE_BYTES = 2 ** 28;

const { dlopen } = process;
process.dlopen = (module, ...rest) => {
  dlopen(module, ...rest);
  const { Env } = module.exports;
  if (!Env) return;
  const { open, close } = Env.prototype;

  function openExtended(options, flags, more) {
    const bytes = statSync(options.path, { throwIfNoEntry: false })?.size ?? 0;
    if (options.path.endsWith(".mdb") && bytes < FILE_BYTES) {
      const first = new Env();
      open.call(first, options, flags | MDB_REMAP_CHUNKS, more);
      close.call(first);
      truncateSync(options.path, FILE_BYTES);
    }
    return open.call(this, options, flags | MDB_REMAP_CHUNKS, more);
  }

  function PatchedEnv() {
    return Object.defineProperty(new Env(), "open", { value: openExtended });
  }
  PatchedEnv.prototype = Env.prototype;
  module.exports.Env = PatchedEnv;
};
