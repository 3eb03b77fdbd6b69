// A preloaded module that gives new LMDB files the 16 KiB pages of Apple Silicon.
const PAGE_BYTES = 16_384;

const loadAddon = process.dlopen.bind(process);

process.dlopen = (addon, ...rest) => {
  loadAddon(addon, ...rest);
  const { Env } = addon.exports;
  if (typeof Env?.prototype?.open !== "function") return;
  addon.exports.Env = class extends Env {
    open(options, ...flags) {
      return super.open({ pageSize: PAGE_BYTES, ...options }, ...flags);
    }
  };
};
