// Builds the package when npm or Yarn installs this repository as a dependency. A pnpm install does not build, because
// contributors use pnpm and build with turbo. When pnpm installs from a git URL, the build happens in its pack step.
import { existsSync } from "node:fs";

const isPacking = process.argv[2] === "pack";
const {
  npm_config_user_agent: installer = "",
  npm_command: command = "",
  npm_config_ignore_scripts: ignoresScripts,
} = process.env;
// npm also runs `prepack` before the script named `pack`, which installs and builds on its own.
const isScriptPack = command.startsWith("run");
const isBuilt = existsSync(new URL("../packages/concordat/dist/third-party-notices.txt", import.meta.url));
// npm 10 runs `prepare` even for `npm pack --ignore-scripts`, which would replace the build that is being packed.
const isIgnored = command === "pack" && ignoresScripts === "true";
if (isPacking ? !isBuilt && !isScriptPack : !installer.startsWith("pnpm/") && !isIgnored)
  await import("../packages/concordat/build.mjs");
