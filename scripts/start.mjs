// `npm start` runs the demo. The command is bundled from the sources, so no library has to be built.
import { mkdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { install, node } from "./lib/build.mjs";
import { pnpm } from "./lib/pnpm.mjs";

const DEMO = "@concordat/example-demo";

process.stdout.write("Installing the dependencies of the demo\n");
install(["{.}", DEMO]);
process.stdout.write("Building the concordat command\n");
node("scripts/build-daemon.mjs");
pnpm(`--filter=${DEMO}`, "--silent", "build", "--silent");

process.env.CONCORDAT_TEST_MARKERS = fileURLToPath(new URL("../node_modules/.cache/markers", import.meta.url));
mkdirSync(process.env.CONCORDAT_TEST_MARKERS, { recursive: true });
pnpm(`--filter=${DEMO}`, "--silent", "start");
