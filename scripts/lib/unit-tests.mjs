// Selects the tests that `npm run test:unit` runs.

/** These packages need a server or an installation, or only have slow tests. */
export const EXCLUDED_PACKAGES = ["concordat", "conformance", "simulator", "storage-postgres", "sync"];

const EXCLUDED_FILES = ["**/*.property.test.ts", "src/scenario/**"];

/** The Vitest options used in each package. */
export const VITEST_OPTIONS = [
  "--reporter=dot",
  "--maxWorkers=1",
  ...EXCLUDED_FILES.map((files) => `--exclude=${files}`),
];
