import { expect, onTestFinished, test } from "vitest";
import { memberLinksOf } from "../index.js";
import { admit } from "../testing/sites.js";
import { closeAll, type TestNode, testNode } from "../testing/test-topology.js";

/** Returns the partners in the sampled status of a hub whose last site is paused. */
const sampleOf = async (siteCount: number, origin?: string): Promise<string[] | undefined> => {
  const hub = await testNode("hub");
  onTestFinished(() => closeAll([hub]));
  const sites = Array.from({ length: siteCount }, (_, at) => ({ name: `shop-${at}` }) as TestNode);
  admit(hub, sites);
  await hub.replica.pausePartner(`repl://shop-${siteCount - 1}`);
  expect(hub.replica.status().partners).toHaveLength(siteCount);
  const sampled = memberLinksOf(hub.replica).sampledStatus?.(origin);
  return sampled?.partners.map((partner) => partner.origin.replace("repl://shop-", ""));
};

test.for([100, 1_000])("the sampled status of %i sites has a few in each state, and the named site", async (count) => {
  expect(await sampleOf(count, "repl://shop-50")).toEqual(["0", "1", "2", "50", `${count - 1}`]);
});

test("the sampled status of a small fleet has every site", async () => {
  expect(await sampleOf(20)).toHaveLength(20);
});
