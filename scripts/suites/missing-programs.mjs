import { existsSync, readdirSync } from "node:fs";
import { delimiter, join } from "node:path";
import { findChromium } from "../chromium.mjs";

/** The programs that the suites use. */
const PROGRAMS = {
  libraries: ["openssl"],
  server: ["age", "caddy", "curl", "jq", "nginx", "openssl", "promtool", "script"],
  shops: ["age", "caddy", "certutil", "chromium", "initdb", "systemd-analyze"],
  damage: ["age", "mkfs.btrfs"],
  import: ["script", "soffice", "sqlite3"],
  ui: ["chromium"],
  browser: ["chromium", "firefox-esr", "openssl", "python3", "WebKitWebDriver", "xauth", "xvfb-run"],
  postgres: ["etcd", "initdb", "patroni", "pgbouncer", "sqlite3"],
  package: ["curl", "jq", "tini"],
};

/** Returns a notice that names the programs that `suite` lacks on this machine, or an empty string. */
export const missingProgramsNotice = (suite) => {
  const missing = (PROGRAMS[suite] ?? []).filter((name) => !isInstalled(name));
  if (missing.length === 0) return "";
  return `Some tests of the suite "${suite}" need ${missing.join(", ")}. On Debian, run .ci/install-programs as root.\n`;
};

const POSTGRESQL = "/usr/lib/postgresql";

const isInstalled = (name) => {
  if (name === "chromium") return findChromium() !== undefined;
  // Debian installs servers in directories that are not on an ordinary user's PATH.
  const versions = existsSync(POSTGRESQL) ? readdirSync(POSTGRESQL) : [];
  const servers = ["/usr/sbin", ...versions.map((version) => join(POSTGRESQL, version, "bin"))];
  return [...(process.env.PATH ?? "").split(delimiter), ...servers].some((folder) => existsSync(join(folder, name)));
};
