import { expect } from "vitest";
import { eventually } from "../testing/eventually.js";
import { fetchOnce } from "../testing/http.js";
import type { TestNode } from "../testing/node.js";
import type { Situation } from "./follow-remedy.js";
import { synced } from "./link-situations.js";
import { joined } from "./member-situations.js";

export const MAX_STALENESS = 'max_staleness = "2s"\n';
const PURGE_WAITS = "purge_waits_for_partners = true\n";
const WAITING_PURGE = `${PURGE_WAITS}changelog_max_age = "2s"\n`;

type Pair = Situation & { readonly others: readonly [TestNode] };

const ask = ({ socketPath }: TestNode, path: string) => fetchOnce({ socketPath, path });

/** Adds `lines` to the first node's settings, and stops its partner. */
const withStoppedPartner = async (pair: Pair, lines: string): Promise<Pair> => {
  const [partner] = pair.others;
  await pair.node.addReplicationLines(lines);
  await pair.node.reload();
  await pair.node.linkIs(partner, "in-sync");
  await partner.stop();
  return { ...pair, acts: { "make-reachable": () => partner.start() } };
};

const staleNode = async (): Promise<Pair> => {
  const pair = await withStoppedPartner(await synced(), MAX_STALENESS);
  await eventually(
    () => ask(pair.node, "/readyz"),
    ({ status }) => status === 503,
  );
  expect(await pair.node.status()).toMatchObject({ isStale: true });
  return pair;
};

const lastNode = async (): Promise<Situation> => {
  const { node, precious = [] } = await staleNode();
  const edit = () => node.editConfig((text) => text.replace(MAX_STALENESS, ""));
  return { node, precious, acts: { "edit-configuration": edit } };
};

const waitingPurge = async (start: Pair): Promise<Pair> => {
  const pair = await withStoppedPartner(start, WAITING_PURGE);
  const series = `concordat_purge_wait_start_timestamp_seconds{partner="${pair.others[0].origin}"}`;
  await eventually(
    () => ask(pair.node, "/metrics"),
    ({ body }) => body.includes(series),
  );
  return pair;
};

const lostMember = async (): Promise<Situation> => {
  const { node, precious = [] } = await waitingPurge(await joined());
  return { node, precious };
};

/** Sets up a member whose table for the other member overrides the link that the membership provides. */
const unlinkedMember = async (): Promise<Situation> => {
  const pair = await joined((nodes) => Promise.all(nodes.map((node) => node.addReplicationLines(PURGE_WAITS))));
  const { node, others } = pair;
  const before = await node.config();
  await node.addPartner(others[0], { type: "allow-pull" });
  await node.reload();
  const pin = async (): Promise<void> => {
    await node.writeConfig(before);
    await node.addPartner(others[0]);
  };
  return { ...pair, acts: { "edit-configuration": pin } };
};

const memberWithoutSetting = async (): Promise<Situation> => {
  const pair = await joined(([first]) => first.addReplicationLines(PURGE_WAITS));
  return { ...pair, acts: { "edit-configuration": () => pair.others[0].addReplicationLines(PURGE_WAITS) } };
};

export const OUTAGE_SITUATIONS = {
  stale: [staleNode, lastNode],
  "purge-waiting": [async () => waitingPurge(await synced()), lostMember],
  "purge-unlinked": [unlinkedMember],
  "purge-setting-missing": [memberWithoutSetting],
} as const;
