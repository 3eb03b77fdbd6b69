// Copies the command from packages/concordat, where it is bundled together with the library.
import { cpSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const dist = fileURLToPath(new URL("dist", import.meta.url));
const built = fileURLToPath(new URL("node_modules/@concordat/concordat/dist", import.meta.url));
rmSync(dist, { recursive: true, force: true });
for (const name of readdirSync(built).filter((file) => /^(cli|command|third-party|ui)\b/.test(file)))
  cpSync(join(built, name), join(dist, name), { recursive: true });
