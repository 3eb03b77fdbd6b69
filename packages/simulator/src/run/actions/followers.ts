import type { Attributes, Schema } from "@concordat/replica";
import { valueName } from "../../model/value-name.js";
import type { SimulatedNode } from "../../node/simulated-node.js";
import type { ActionOf } from "../../schedule/action.js";
import { FeedFollower } from "../feed-follower.js";
import { entriesOf, replicaOf } from "../members.js";
import type { World } from "../world.js";

/** The delay before an application resumes following the change feed after an error. */
const TRY_AGAIN_MS = 200;
/** The time that the change feed needs to deliver all changes. */
const TOLD_MS = 2_000;

/** Starts or resumes an application that follows the change feed of `node`. */
export const follow = (world: World, node: SimulatedNode): void => {
  world.followers.set(node, world.followers.get(node) ?? new FeedFollower());
  world.onStarted.set(node, () => keepFollowing(world, node));
  keepFollowing(world, node);
};

/** Stops the application that follows the change feed, and restarts it after `ms`. */
export const leaveFeed = (world: World, node: SimulatedNode, { ms }: ActionOf<"leave-feed">): boolean => {
  const follower = world.followers.get(node);
  if (follower === undefined) return false;
  world.count("feed-followed");
  follower.isAway = true;
  follower.stop();
  world.time.after(ms, () => {
    follower.isAway = false;
    keepFollowing(world, node);
  });
  return true;
};

const keepFollowing = (world: World, node: SimulatedNode): void => {
  const { replica } = node;
  const follower = world.followers.get(node);
  if (follower === undefined || follower.isAway || replica === undefined) return;
  follower.follow(replica).catch((error: unknown) => {
    world.say(`the follower of node ${node.index} retries after an error: ${String(error)}`);
    world.time.after(TRY_AGAIN_MS, () => keepFollowing(world, node));
  });
};

/** Checks that each follower's copy equals the entries of the node that it follows. */
export const expectFollowed = async (world: World): Promise<void> => {
  if (world.followers.size === 0) return;
  for (const [node, follower] of world.followers) {
    follower.isAway = false;
    keepFollowing(world, node);
  }
  await world.settle();
  await world.pass(TOLD_MS);
  for (const [node, { copy }] of world.followers) {
    const entries = await world.until(entriesOf(replicaOf(node)), `reading the entries of node ${node.index}`);
    const shown = new Set(entries.map(({ uuid }) => uuid as string));
    const tooMany = [...copy.keys()].find((uuid) => !shown.has(uuid));
    if (tooMany) world.fail("feed", `the follower of node ${node.index} still has entry ${tooMany}`);
    const told = (attributes: Attributes | undefined): string => toldOf(attributes, world.schemas);
    const wrong = entries.find(({ uuid, attributes }) => told(copy.get(uuid)) !== told(attributes));
    if (wrong)
      world.fail(
        "feed",
        `the follower of node ${node.index} has ${told(copy.get(wrong.uuid))} in entry ${wrong.uuid}, but the node has ${told(wrong.attributes)}`,
      );
    for (const { uuid, attributes } of entries) {
      const copied = copy.get(uuid) ?? {};
      for (const name of Object.keys({ ...copied, ...attributes }))
        if (valueName(copied[name]) !== valueName(attributes[name])) world.exempt("feed-derived", `${uuid} ${name}`);
    }
  }
};

/**
 * Returns, as a string, the attributes that the change feed keeps up to date. The feed does not report attributes that
 * appear or disappear because another entry or the schema changed.
 */
const toldOf = (attributes: Attributes | undefined, schemas: readonly Schema[]): string => {
  const isTold = (name: string): boolean => {
    const rules = schemas.map((schema) => schema[name]);
    return rules.every((rule) => !rule?.unique && !rule?.reference && rule?.merge === rules[0]?.merge);
  };
  return valueName(Object.fromEntries(Object.entries(attributes ?? {}).filter(([name]) => isTold(name))));
};
