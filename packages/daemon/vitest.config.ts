import { configDefaults, defineConfig } from "vitest/config";
import { withoutOpenssl } from "../../scripts/testing/openssl.js";
import { TEST_DEFAULTS } from "../../vitest.defaults.js";

export default defineConfig({
  test: {
    ...TEST_DEFAULTS,
    exclude: [...configDefaults.exclude, ...withoutOpenssl("src/listeners/pem-files.property.test.ts")],
  },
});
