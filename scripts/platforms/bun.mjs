import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { testLibrary } from "./library.mjs";
import { install, Runtime } from "./runtime.mjs";

const BUN = "@oven/bun-linux-x64@1.5.0";

/**
 * The tests for wrong, expired and unpinned certificates. Bun's test runner implements the Vitest API that they use.
 */
const CERTIFICATE_TESTS = ["check-peer", "connect-tls", "listen-tls", "meeting", "pin"].map((name) =>
  fileURLToPath(new URL(`../../packages/protocol/src/tls/${name}.test.ts`, import.meta.url)),
);
/**
 * Two tests cannot run. BoringSSL does not even issue the ticket that the first test needs to resume a session. The
 * second test expects waiting connections to be accepted a few at a time, but Bun accepts them all at once.
 */
const TEST_NAMES = "^(?!.*(resume a TLS session|only a few handshakes))";

/** Runs the library on Bun, whose TLS library is BoringSSL instead of OpenSSL. */
export const testBun = async ({ directory, tarball, linux }) => {
  await install(directory, tarball, BUN);
  const command = [join(directory, "node_modules/@oven/bun-linux-x64/bin/bun")];
  const bun = new Runtime(directory, command, { DO_NOT_TRACK: "1" });
  try {
    await bun.run("test", "--timeout=60000", `--test-name-pattern=${TEST_NAMES}`, ...CERTIFICATE_TESTS);
    await testLibrary(bun, linux, "bun");
  } finally {
    await Promise.all([bun.killAll(), linux.killAll()]);
  }
};
