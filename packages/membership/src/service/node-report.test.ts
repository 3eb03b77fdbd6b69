import { expect, test } from "vitest";
import { memberSecret } from "../member-key.js";
import { ServiceNetwork } from "../testing/service-network.js";
import { decodeMessage, encodeMessage } from "./message.js";
import type { NodeReport } from "./node-report.js";

const key = memberSecret(new Uint8Array(32)).key;
const settings = { stalenessMaxMs: 300_000 };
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

test.for([true, false])("the cluster's backups are known only if every node records its own: %s", async (records) => {
  const network = new ServiceNetwork();
  const [a, b] = [network.node("a"), network.node("b")];
  b.reported = { settings: { ...settings, ...(!records && { areBackupsUnknown: true }) } };
  await b.service.join((await a.service.invite()).token);
  await a.service.exchange();
  expect(a.service.backups.isKnown).toBe(records);
});
