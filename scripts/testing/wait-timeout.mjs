import { vi } from "vitest";

// By default, `vi.waitFor` times out after one second, which is too short on a busy machine. Vitest has no global
// option to change that.
const TIMEOUT_MS = 100_000;

const { waitFor } = vi;
vi.waitFor = (callback, options) =>
  waitFor(callback, typeof options === "number" ? options : { timeout: TIMEOUT_MS, ...options });
