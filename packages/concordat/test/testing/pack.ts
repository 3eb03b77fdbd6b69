import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** The directory with the packed tarballs, which are kept until the next run. */
export const TARBALLS = fileURLToPath(new URL("../../node_modules/.cache/tarballs", import.meta.url));

/** Packs every published package, as `npm run pack` does. The packages must already be built. */
export const setup = (): void => {
  rmSync(TARBALLS, { recursive: true, force: true });
  mkdirSync(TARBALLS, { recursive: true });
  execFileSync(
    process.execPath,
    [fileURLToPath(new URL("../../../../scripts/pack.mjs", import.meta.url)), TARBALLS, "--built"],
    {
      stdio: ["ignore", "ignore", "inherit"],
    },
  );
};
