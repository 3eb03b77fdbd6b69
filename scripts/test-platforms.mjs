// Tests the packed tarball on other platforms, from a Linux x64 machine.
//
//     npm run test:release -- platforms                          builds the package and runs `windows`, `bun` and `react-native`
//     node scripts/test-platforms.mjs windows bun --built   runs selected parts with the existing build
//     node scripts/test-platforms.mjs windows-unit          runs the unit tests under Wine
//
// The Windows parts need the packages wine and wine64 of Debian 13. The runtimes themselves come from npm.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { buildAll, install as installWorkspace } from "./lib/build.mjs";
import { packConcordat } from "./lib/staged-package.mjs";
import { testBun } from "./platforms/bun.mjs";
import { testReactNative } from "./platforms/react-native.mjs";
import { install, nativeRuntime } from "./platforms/runtime.mjs";
import { testWindows } from "./platforms/windows.mjs";
import { testWindowsUnit } from "./platforms/windows-unit.mjs";

const PARTS = { windows: testWindows, bun: testBun, "react-native": testReactNative, "windows-unit": testWindowsUnit };
const DEFAULT_PARTS = ["windows", "bun", "react-native"];

const { values, positionals } = parseArgs({ options: { built: { type: "boolean" } }, allowPositionals: true });
for (const name of positionals.filter((one) => !(one in PARTS))) {
  process.stderr.write(`Unknown part "${name}". Choose from: ${Object.keys(PARTS).join(", ")}\n`);
  process.exit(2);
}
if (!values.built) {
  installWorkspace();
  buildAll();
}

const directory = mkdtempSync(join(tmpdir(), "concordat-platforms-"));
try {
  const tarball = join(directory, packConcordat(directory));
  await install(join(directory, "linux"), tarball);
  const linux = nativeRuntime(join(directory, "linux"));
  for (const name of positionals.length > 0 ? positionals : DEFAULT_PARTS) {
    const startedAt = performance.now();
    await PARTS[name]({ directory: join(directory, name), tarball, linux });
    process.stdout.write(`${name}: passed in ${Math.round((performance.now() - startedAt) / 1_000)} s\n`);
  }
} finally {
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
}
