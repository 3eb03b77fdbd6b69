// `npm run test:unit` builds the libraries and runs their unit tests. These tests also run on Windows and macOS.
import { availableParallelism } from "node:os";
import { install } from "./lib/build.mjs";
import { pnpm } from "./lib/pnpm.mjs";
import { EXCLUDED_PACKAGES, VITEST_OPTIONS } from "./lib/unit-tests.mjs";

// With CI=true, a test fails instead of being skipped when a system program is missing.
delete process.env.CI;

const filters = ["./packages/*", ...EXCLUDED_PACKAGES.map((name) => `!@concordat/${name}`)];
// Avoid "100%", because on Windows the argument passes through a batch file, where a percent sign is special.
const concurrency = `--concurrency=${availableParallelism()}`;
install();
pnpm(
  ...["exec", "turbo", "run", "build", "--output-logs=errors-only"],
  ...filters.map((filter) => `--filter=${filter}`),
);
pnpm(
  ...["exec", "turbo", "run", "test", "--only", "--force", "--continue=always", concurrency],
  ...["--log-order=grouped", ...filters.map((filter) => `--filter=${filter}`)],
  ...["--", ...VITEST_OPTIONS],
);
