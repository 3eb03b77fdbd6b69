import { mkdirSync, writeFileSync } from "node:fs";
import { defineConfig } from "tsup";
import { noticesOf } from "../../scripts/bundle/third-party-notices.mjs";
import { withoutPkijsEngine } from "../../scripts/bundle/without-pkijs-engine.mjs";
import library from "../../tsup.config.ts";

const writeNotices = {
  name: "write-notices",
  setup: ({ onEnd }) =>
    onEnd(({ metafile }) => {
      if (!metafile) return;
      mkdirSync("dist", { recursive: true });
      writeFileSync("dist/third-party-notices.txt", noticesOf(Object.keys(metafile.inputs)));
    }),
};

/** The build contains a copy of PKI.js, from which the global engine is removed. */
export default defineConfig({ ...library, noExternal: ["pkijs"], esbuildPlugins: [withoutPkijsEngine, writeNotices] });
