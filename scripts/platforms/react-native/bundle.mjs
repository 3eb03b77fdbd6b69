// Bundles the application with Metro and React Native's Babel preset. Usage: node bundle.mjs PROFILE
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

const [profile] = process.argv.slice(2);
const options = {
  entry: "app.mjs",
  platform: "android",
  dev: false,
  minify: false,
  unstable_transformProfile: profile,
};
writeFileSync(`${profile}.js`, (await Metro.runBuild(config, options)).code);
