import { expect, test } from "vitest";
import { memberSecret } from "../member-key.js";
import { ServiceNetwork } from "../testing/service-network.js";
import { decodeMessage, encodeMessage } from "./message.js";
import { type NodeReport, NodeReports } from "./node-report.js";

const key = memberSecret(new Uint8Array(32)).key;
const settings = { purgeWaitsForPartners: false, stalenessMaxMs: 300_000 };
const report = (atMs: number, more: Partial<NodeReport> = {}): NodeReport => ({
  key,
  atMs,
  version: "1.4.0",
  certificateEndsMs: 9,
  links: [],
  ...more,
});

test("a report carries a node's settings, even if it has none of the earlier optional fields", () => {
  const sent = encodeMessage({ kind: "reports", reports: [report(1, { settings })] });
  expect(decodeMessage(sent)).toMatchObject({ reports: [{ settings }] });
});

test.for<[string, NodeReport[], NodeReport["settings"]]>([
  ["are unknown if a node never reports them", [report(1)], undefined],
  ["survive a relay through an older version", [report(1, { settings }), report(2)], settings],
  ["arrive after an older version has relayed the same report", [report(1), report(1, { settings })], settings],
  ["are forgotten after a downgrade", [report(1, { settings }), report(2, { version: "1.3.0" })], undefined],
])("a node's settings %s", ([, received, expected]) => {
  const reports = new NodeReports();
  for (const one of received) reports.take([one], new Set([key]), 10);
  expect(reports.of(key)?.settings).toEqual(expected);
});

test.for([true, false])("the cluster's backups are known only if every node records its own: %s", async (records) => {
  const network = new ServiceNetwork();
  const [a, b] = [network.node("a"), network.node("b")];
  b.reported = { settings: { ...settings, ...(!records && { areBackupsUnknown: true }) } };
  await b.service.join((await a.service.invite()).token);
  await a.service.exchange();
  expect(a.service.backups.isKnown).toBe(records);
});
