import type { Where } from "@concordat/replica";
import { SeededRandom } from "../seeded-random.js";
import { members, replicaOf } from "./members.js";
import type { World } from "./world.js";

/** The fraction of seeds that run the check. */
const CHECKED_SHARE = 0.1;

/**
 * Checks that a live query returns all of a local transaction or none of it. The transaction spans several pages of the
 * change feed. This function writes to a node, so call it after all other checks.
 */
export const checkLiveQuery = async (world: World): Promise<void> => {
  const random = SeededRandom.of(world.plan.seed, 25);
  if (!world.hasOwnWorkload || !random.chance(CHECKED_SHARE)) return;
  const node = random.pick(members(world));
  const replica = replicaOf(node);
  const lines = random.between(20, 40);
  const where: Where = world.siteWrites ? { area: "booking" } : { tags: "booking" };
  const results = replica.live({ where })[Symbol.asyncIterator]();
  await world.until(results.next(), "the first result of a live query");
  const booking = replica.transact(async (transaction) => {
    for (let line = 0; line < lines; line += 1) await transaction.create({ area: "booking", tags: ["booking"], line });
  });
  const [next] = await world.until(Promise.all([results.next(), booking]), "the next result of a live query");
  const count = next.done ? 0 : next.value.entries.length;
  if (count !== lines)
    world.fail(
      "feed",
      `A live query at node ${node.index} returned ${count} of the ${lines} entries of a transaction.`,
    );
};
