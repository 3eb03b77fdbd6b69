import process from "node:process";
import { memoryStorage } from "@concordat/storage";
import { expect, it, onTestFinished, vi } from "vitest";
import { SILENT_LOG } from "../api/ports.js";
import { internalsOf } from "../internals/internals-of.js";
import { openReplica } from "../open-replica.js";
import { connect } from "../replication/in-process/connect.js";
import { createDefaultLog } from "./default-log.js";

const captureWarnings = () => {
  const emitWarning = vi.spyOn(process, "emitWarning").mockReturnValue();
  onTestFinished(() => emitWarning.mockRestore());
  return emitWarning.mock.calls;
};

const openWith = async (entries: number) => {
  const replica = await openReplica({ storage: memoryStorage() });
  onTestFinished(() => replica.close());
  for (let made = 0; made < entries; made += 1) await replica.create({ made });
  return replica;
};

it("prints each warning and error once, with its cause or remedy, and nothing below a warning", () => {
  const [warnings, log] = [captureWarnings(), createDefaultLog()];
  for (const attempt of [1, 2]) {
    log.debug("pull_applied", "Applied changes.");
    log.info("refresh_done", "Copied the entries.");
    log.warn("refresh_refused", `Attempt ${attempt} failed.`, { remedy: "Pass onDiscard." });
    log.error("backup_failed", `Backup ${attempt} failed.`, { err: new Error("The disk is full.") });
    log.error("http_request_failed", `Request ${attempt} failed.`, { error: new Error("The database is locked.") });
  }
  expect(warnings).toEqual([
    ["Attempt 1 failed.", { type: "ConcordatWarning", code: "refresh_refused", detail: "Pass onDiscard." }],
    ["Backup 1 failed.", { type: "ConcordatWarning", code: "backup_failed", detail: "The disk is full." }],
    ["Request 1 failed.", { type: "ConcordatWarning", code: "http_request_failed", detail: "The database is locked." }],
  ]);
});

it("stays quiet about an offline partner, and prints every other problem of each partner", () => {
  const [warnings, log] = [captureWarnings(), createDefaultLog()];
  log.warn("partner_failed", "paused", { origin: "a", state: "unwilling", reason: "paused-there" });
  for (const origin of ["a", "b", "a"])
    for (const state of ["unreachable", "name-not-resolved", "certificate-refused", "storage-full"])
      log.warn("partner_failed", `${origin} ${state}`, { origin, state });
  expect(warnings.map(([message]) => message)).toEqual([
    "a certificate-refused",
    "a storage-full",
    "b certificate-refused",
    "b storage-full",
  ]);
});

it("prints a retention rule that needs a confirmation, but not a rule that waits for an offline partner", () => {
  const [warnings, log] = [captureWarnings(), createDefaultLog()];
  log.warn("retention_stopped", "offline", { kind: "order", state: "waiting", waitsFor: ["repl://b"] });
  log.warn("retention_stopped", "unconfirmed", { kind: "order", state: "waiting" });
  expect(warnings.map(([message]) => message)).toEqual(["unconfirmed"]);
});

it("is the log of each replica that was opened without a log", async () => {
  const warnings = captureWarnings();
  for (const [name, log] of Object.entries({ first: undefined, second: undefined, silent: SILENT_LOG })) {
    const replica = await openReplica({ storage: memoryStorage(), log });
    internalsOf(replica).log.warn("purge_failed", name);
    await replica.close();
  }
  expect(warnings.map(([message]) => message)).toEqual(["first", "second"]);
});

it.each([
  ["both are empty", 0, 0],
  ["the first is empty", 0, 1],
  ["the second is empty", 1, 0],
])("connecting two replicas prints nothing if %s", async (_, ...counts) => {
  const warnings = captureWarnings();
  const [left, right] = [await openWith(counts[0]), await openWith(counts[1])];
  connect(left, right);
  await expect.poll(() => left.domainUuid === right.domainUuid).toBe(true);
  for (const [writer, reader] of [
    [left, right],
    [right, left],
  ] as const) {
    await writer.create({ title: "Tea" });
    await reader.waitFor(writer.token());
  }
  expect(warnings).toEqual([]);
});

it("connecting two replicas with unrelated data prints that they cannot replicate", async () => {
  const warnings = captureWarnings();
  connect(await openWith(1), await openWith(1));
  await expect.poll(() => warnings[0]?.[1]).toMatchObject({ code: "domain_mismatch" });
});
