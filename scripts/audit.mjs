// Audits the packages as users install them, and fails if npm knows a serious advisory or cannot be asked.
//
//     node scripts/audit.mjs
//
// The pinned pnpm cannot do this, because it uses only the audit endpoints that npm has retired.
import { readFileSync } from "node:fs";
import { buildAll, install } from "./lib/build.mjs";
import { auditInstallation, listBundledPackages } from "./lib/installation-audit.mjs";
import { packRelease } from "./lib/release-tarballs.mjs";

const NOTICES = ["third-party-notices.txt", "ui/third-party-notices.md"];

install();
buildAll();
const tarballs = packRelease().map(({ path }) => path);

// npm cannot see the packages inside the bundle, so their exact versions are installed too. The aliases let several
// versions of one package coexist.
const bundled = NOTICES.flatMap((file) =>
  listBundledPackages(readFileSync(new URL(`../packages/concordat/dist/${file}`, import.meta.url), "utf8")),
);
const aliases = bundled.map((release, index) => `bundled-${index}@npm:${release}`);

if (!auditInstallation([...tarballs, ...aliases])) {
  process.stderr.write(
    "The audit has failed. Update the affected packages, or fix the error above and run it again.\n",
  );
  process.exitCode = 1;
}
