import { configDefaults, defineConfig } from "vitest/config";
import { withoutOpenssl } from "../../scripts/testing/openssl.js";
import { HANG_TIMEOUT_MS } from "../../vitest.defaults.js";

export default defineConfig({
  test: {
    exclude: [...configDefaults.exclude, ...withoutOpenssl("test/**")],
    passWithNoTests: true,
    testTimeout: HANG_TIMEOUT_MS,
    hookTimeout: HANG_TIMEOUT_MS,
  },
});
