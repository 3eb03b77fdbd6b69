import { expect } from "vitest";
import { eventually } from "../testing/eventually.js";
import { fetchOnce } from "../testing/http.js";
import type { TestNode } from "../testing/node.js";
import type { Situation } from "./follow-remedy.js";
import { synced } from "./link-situations.js";

export const MAX_STALENESS = 'max_staleness = "2s"\n';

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

export const OUTAGE_SITUATIONS = { stale: [staleNode, lastNode] } as const;
