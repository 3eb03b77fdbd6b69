import { connect, type Kinds, type Replica, testClock } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { memoryStorage } from "@concordat/storage";
import { openImporting } from "./importing-replica.js";

const DAY_MS = 86_400_000;

/** Opens two full nodes on one test clock. With `siteArea`, a third node is a site for that area. */
export const openCluster = async (kinds: Kinds | undefined, history: boolean, siteArea?: string) => {
  const clock = testClock();
  const open = () => openImporting(kinds, memoryStorage(), { clock, history });
  const [hub, other] = [await open(), await open()];
  const site = siteArea === undefined ? undefined : await open();
  const nodes = site ? [hub, other, site] : [hub, other];
  const { addPartner } = hub.replica;
  const exchange = async (partner: Replica): Promise<void> => {
    const rights = partner === site?.replica && { site: { reads: [siteArea ?? ""], writes: [siteArea ?? ""] } };
    hub.replica.addPartner = (given) => addPartner({ ...given, ...rights });
    const connection = connect(hub.replica, partner);
    await partner.waitFor(hub.replica.token());
    await hub.replica.waitFor(partner.token());
    await connection.disconnect();
  };
  /** Brings all nodes in sync. They are disconnected at all other times. */
  const meet = async (): Promise<void> => {
    for (const { replica } of site ? [other, site, other] : [other]) await exchange(replica);
  };
  /** Lets enough time pass for every deletion and every history record to be purged. The nodes stay in touch. */
  const purgeAll = async (): Promise<void> => {
    for (let days = 0; days < 15; days += 5) {
      await meet();
      clock.advance(5 * DAY_MS);
      await meet();
      for (const { replica } of nodes) await outcomeOf(replica.purge());
    }
  };
  // A node needs a change before others can join its database.
  await hub.replica.delete(await hub.replica.create({}));
  await meet();
  return { hub, other, nodes, meet, purgeAll };
};
