import { execFile, execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { textOfFile } from "../testing/repository-files.js";

const auditModule = new URL("../../../../scripts/lib/installation-audit.mjs", import.meta.url).href;
const { listBundledPackages } = await import(auditModule);

const ADVISORY = { id: 1, url: "https://advisories.invalid/1", title: "A fault", vulnerable_versions: "<2.0.0" };

let folder = "";

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "audit-"));
  await mkdir(join(folder, "package"));
  await writeFile(join(folder, "package/package.json"), '{ "name": "sample", "version": "1.0.0" }');
  execFileSync("tar", ["-czf", "sample.tgz", "package"], { cwd: folder });
});

afterAll(() => rm(folder, { recursive: true, force: true }));

/**
 * Audits the sample tarball against a registry that has only the bulk endpoint, and returns whether the audit passes.
 */
const passesAudit = async (status: number, advisories: object, settings: Record<string, string> = {}) => {
  const registry = createServer((request, response) => {
    request.resume();
    const isBulk = request.url?.endsWith("/security/advisories/bulk");
    response.writeHead(isBulk ? status : request.method === "GET" ? 404 : 410, { "content-type": "application/json" });
    response.end(JSON.stringify(isBulk ? advisories : {}));
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void registry.close());
  await once(registry, "listening");
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_config_/i.test(name))),
    npm_config_registry: `http://127.0.0.1:${(registry.address() as AddressInfo).port}`,
    npm_config_cache: join(folder, "cache"),
    npm_config_update_notifier: "false",
    ...settings,
  };
  const program = `const { auditInstallation } = await import(process.argv[1]);
    process.exit(auditInstallation([process.argv[2]]) ? 0 : 1);`;
  const args = ["--input-type=module", "--eval", program, auditModule, join(folder, "sample.tgz")];
  return new Promise((resolve) => execFile(process.execPath, args, { env }, (error) => resolve(error === null)));
};

it("passes with a registry that has only the bulk endpoint", async () => {
  expect(await passesAudit(200, {})).toBe(true);
});

it("fails for a serious advisory, even if npm is configured to stay offline", async () => {
  const advisories = { sample: [{ ...ADVISORY, severity: "high" }] };
  expect(await passesAudit(200, advisories, { npm_config_offline: "true" })).toBe(false);
});

it("fails if the registry cannot audit", async () => {
  expect(await passesAudit(410, {})).toBe(false);
});

it("finds the bundled packages in both forms of notices", () => {
  const notices = "@noble/hashes 2.4.0\n\nVersion 2.0.0\n\n## preact - 11.2.0 (MIT)\n\nThe MIT License\n";
  expect(listBundledPackages(notices)).toEqual(["@noble/hashes@2.4.0", "preact@11.2.0"]);
});

it("the workflow audits every push, and publishes nothing", () => {
  const workflow = textOfFile(".github/workflows/ci.yml");
  expect(workflow).toMatch(/^ {2}audit:\n(?: {4}.*\n)+? {6}- run: node scripts\/audit\.mjs$/m);
  expect(workflow).not.toMatch(/npm (run release|publish)/);
});
