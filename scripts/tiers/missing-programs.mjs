import { existsSync, readdirSync } from "node:fs";
import { delimiter, join } from "node:path";
import { findChromium } from "../chromium.mjs";

/** The programs that each tier uses, and the Debian packages that contain them. */
const PROGRAMS = {
  quick: {},
  integration: { openssl: "openssl", curl: "curl", jq: "jq", script: "bsdutils", sqlite3: "sqlite3", age: "age" },
  browser: {
    openssl: "openssl",
    caddy: "caddy",
    chromium: "chromium",
    "firefox-esr": "firefox-esr",
    WebKitWebDriver: "webkit2gtk-driver",
    "xvfb-run": "xvfb",
    xauth: "xauth",
  },
  postgres: {
    initdb: "postgresql",
    pgbouncer: "pgbouncer",
    patroni: "patroni python3-etcd",
    etcd: "etcd-server",
    sqlite3: "sqlite3",
  },
  system: {
    caddy: "caddy",
    "mkfs.btrfs": "btrfs-progs",
    nginx: "nginx-light",
    openssl: "openssl",
    promtool: "prometheus",
    soffice: "libreoffice-calc",
    tini: "tini",
  },
  package: { curl: "curl", jq: "jq" },
};

/** Returns a notice that names the programs that `tier` lacks on this machine, or an empty string. */
export const missingProgramsNotice = (tier) => {
  const missing = Object.keys(PROGRAMS[tier]).filter((name) => !isInstalled(name));
  if (missing.length === 0) return "";
  const packages = missing.map((name) => PROGRAMS[tier][name]).join(" ");
  return `Some tests of test:${tier} cannot run without ${missing.join(", ")}. On Debian, install these packages: ${packages}\n`;
};

const POSTGRESQL = "/usr/lib/postgresql";

const isInstalled = (name) => {
  if (name === "chromium") return findChromium() !== undefined;
  // Debian installs servers in directories that are not on an ordinary user's PATH.
  const versions = existsSync(POSTGRESQL) ? readdirSync(POSTGRESQL) : [];
  const servers = ["/usr/sbin", ...versions.map((version) => join(POSTGRESQL, version, "bin"))];
  return [...(process.env.PATH ?? "").split(delimiter), ...servers].some((folder) => existsSync(join(folder, name)));
};
