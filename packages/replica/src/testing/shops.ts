import { onTestFinished } from "vitest";
import type { Kinds, ReplicaOptions, SiteOptions } from "../index.js";
import { admit, follow, give, rightsOf } from "./sites.js";
import { closeAll, expectSound, heal, type TestNode, testNode, topology } from "./test-topology.js";

export interface ShopsOptions extends Partial<Omit<ReplicaOptions, "storage">> {
  readonly kinds?: Kinds;
  /**
   * The permissions for each site. By default, a site can read and write the area that is named after it, and can also
   * read `all`.
   */
  readonly rights?: (site: TestNode) => SiteOptions;
}

/**
 * Opens the full nodes `hq` and `hq2`, and the sites `north` and `south`, which follow `hq`. Nothing replicates until
 * the test asks for it. All nodes are verified and closed when the test ends.
 */
export const openShops = async ({ rights = rightsOf, ...given }: ShopsOptions = {}) => {
  const options = { attributes: {}, ...given };
  const [hq, hq2] = (await topology(["hq", "hq2"], options)) as [TestNode, TestNode];
  const [north, south] = [await testNode("north", options), await testNode("south", options)];
  onTestFinished(async () => {
    await expectSound([hq, hq2, north, south]);
    await closeAll([hq, hq2, north, south]);
  });
  for (const node of [hq, hq2]) admit(node, [north, south], rights);
  for (const site of [north, south]) await follow(site, hq);
  /** Replicates everything through `hq`. */
  const sync = async (): Promise<void> => {
    for (const site of [north, south]) await give(site, hq);
    await heal([hq, hq2]);
    for (const site of [north, south]) await follow(site, hq);
  };
  return { hq, hq2, north, south, sync };
};
