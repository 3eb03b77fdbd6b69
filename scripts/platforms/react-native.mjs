import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { install, Runtime } from "./runtime.mjs";

const PACKAGES = [
  // The tools and libraries of React Native 0.89 and Expo.
  "@babel/runtime@7.29.20",
  "@react-native/metro-babel-transformer@0.89.1",
  "abort-controller@3.0.0",
  "expo-sqlite@59.0.3",
  "hermes-compiler@260318099.0.9",
  "metro@0.88.2",
  "react@19.3.1",
  // The only Hermes VM on npm is older, and lacks some standard functions.
  "hermes-engine-cli@0.12.0",
  "core-js-bundle@3.45.1",
  "fast-text-encoding@1.0.6",
];

const TYPED_PROGRAM = `import { sqliteClientStorage } from "concordat/client/sqlite";
import { openDatabaseAsync } from "expo-sqlite";

const database = await openDatabaseAsync("concordat.db");
export const storage = sqliteClientStorage(database);
// @ts-expect-error: this proves that the types of expo-sqlite were found.
database.unknownMethod();
`;

const pathOf = (relative) => fileURLToPath(new URL(relative, import.meta.url));

/**
 * Tests the client with React Native's tools, and the SQLite adapter on real SQLite. No phone or emulator is involved.
 */
export const testReactNative = async ({ directory, tarball }) => {
  await install(directory, "--legacy-peer-deps", tarball, ...PACKAGES);
  cpSync(pathOf("react-native"), directory, { recursive: true });
  const node = new Runtime(directory, [process.execPath]);

  writeFileSync(join(directory, "typed.ts"), TYPED_PROGRAM);
  const options = ["--noEmit", "--strict", "--skipLibCheck", "--module", "preserve", "--target", "es2022"];
  await node.run(pathOf("../../node_modules/typescript/bin/tsc"), ...options, "typed.ts");
  await node.run("check-sqlite.mjs");

  // Applications use `hermes-stable`. The profile `default` also rewrites the syntax that the older VM lacks. Each needs
  // its own process, because a second build keeps the Babel configuration of the first.
  for (const profile of ["hermes-stable", "default"]) await node.run("bundle.mjs", profile);
  const hermesc = new Runtime(directory, [join(directory, "node_modules/hermes-compiler/hermesc/linux64-bin/hermesc")]);
  await hermesc.run("-w", "-emit-binary", "-out", "app.hbc", "hermes-stable.js");
  await node.run("sync-in-hermes.mjs");
};
