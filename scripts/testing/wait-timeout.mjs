import { vi } from "vitest";

// By default `vi.waitFor` gives up after one second, which a busy machine exceeds. Vitest has no option to change that.
const TIMEOUT_MS = 100_000;

const { waitFor } = vi;
vi.waitFor = (callback, options) =>
  waitFor(callback, typeof options === "number" ? options : { timeout: TIMEOUT_MS, ...options });
