// Bundles the application with Metro and React Native's Babel preset, once for each of the preset's profiles.
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
const Metro = require("metro");

const config = await Metro.loadConfig(
  {},
  {
    cacheStores: [],
    fileMapCacheDirectory: process.cwd(),
    maxWorkers: 1,
    resolver: { sourceExts: ["js", "mjs", "json"], useWatchman: false },
    transformer: { babelTransformerPath: require.resolve("@react-native/metro-babel-transformer") },
  },
);

// Applications use `hermes-stable`. The profile `default` also rewrites the syntax that the older VM lacks.
for (const profile of ["hermes-stable", "default"]) {
  const options = {
    entry: "app.mjs",
    platform: "android",
    dev: false,
    minify: false,
    unstable_transformProfile: profile,
  };
  writeFileSync(`${profile}.js`, (await Metro.runBuild(config, options)).code);
}
