import { readFileSync } from "node:fs";
import { DEFAULT_THRESHOLDS } from "@concordat/http-api/json";
import { openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, it, onTestFinished } from "vitest";
import { type NodeDescription, nodeStatus } from "../admin/node-status.js";
import { describeListeners } from "./embedded-status.js";

const GUIDE = new URL("../../../../docs/guides/replication.md", import.meta.url);
const DAY_MS = 86_400_000;

/** Describes a daemon in which every listener has every problem. Its certificates and tokens end after `days`. */
const describeTroubled = (days: number): NodeDescription => {
  const nowMs = Date.now();
  const lifetime = { notBeforeMs: nowMs + (days - 100) * DAY_MS, notAfterMs: nowMs + days * DAY_MS };
  const certificate = { fingerprintSha256: "", file: "tls.pem", ...lifetime };
  const token = { name: "a", nextName: "b", scope: "read", usedAtMs: nowMs, refusedAtMs: nowMs, ...lifetime };
  const failure = { message: "timeout", isOutage: true };
  return {
    origin: undefined,
    startedAtMs: nowMs,
    file: undefined,
    thresholds: DEFAULT_THRESHOLDS,
    room: { isFull: true },
    version: "1.0.0",
    certificates: undefined,
    discardedFiles: { paths: [] },
    memberFile: undefined,
    clients: { certificate, tlsFiles: [], tokens: [token] },
    sync: { issuer: "idm", failure, offlineGraceMs: 0, clockAheadMs: DAY_MS, missingKinds: ["sale"], certificate },
    watch: { issues: ["unknown key"] },
  };
};

it("the guide lists exactly the conditions that only a daemon reports", async () => {
  const replica = await openReplica({ storage: memoryStorage() });
  onTestFinished(() => replica.close());
  const listCodes = (node: NodeDescription): string[] =>
    nodeStatus({ replica, refused: { list: () => [] }, node }).conditions?.map(({ code }) => code) ?? [];
  const daemonOnly = [-1, 1, 200].map(describeTroubled).flatMap((daemon) => {
    const shared = listCodes({ ...daemon, ...describeListeners(daemon.sync) });
    return listCodes(daemon).filter((code) => !shared.includes(code));
  });
  const [, table = ""] = readFileSync(GUIDE, "utf8").split("## Differences from a daemon");
  const firstColumn = table.match(/^\|[^|]+/gm)?.join() ?? "";
  expect(new Set(firstColumn.match(/(?<=`)[a-z]+(-[a-z]+)+(?=`)/g))).toEqual(new Set(daemonOnly));
});
