// Audits the packages as users install them, and fails if npm knows a serious advisory or cannot be asked.
//
//     node scripts/audit.mjs
//
// The pinned pnpm cannot do this, because it uses only the audit endpoints that npm has retired.
import { buildAll, install } from "./lib/build.mjs";
import { auditRelease } from "./lib/installation-audit.mjs";
import { packRelease } from "./lib/release-tarballs.mjs";

install();
buildAll();
if (!auditRelease(packRelease())) {
  process.stderr.write(
    "The audit has failed. Update the affected packages, or fix the error above and run it again.\n",
  );
  process.exitCode = 1;
}
