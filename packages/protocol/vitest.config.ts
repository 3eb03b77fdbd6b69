import { configDefaults, defineConfig } from "vitest/config";
import { TEST_DEFAULTS } from "../../vitest.defaults.js";
import { withoutOpenssl } from "../../scripts/openssl.js";

export default defineConfig({ test: { ...TEST_DEFAULTS, exclude: [...configDefaults.exclude, ...withoutOpenssl("src/tls/**")] } });
