import type { Value } from "@concordat/crdt";
import type { Entry, ReplicaError } from "@concordat/replica";
import type { SimulatedNode } from "../../node/simulated-node.js";
import type { ActionOf } from "../../schedule/action.js";
import { SMALL_ENTRY_BYTES } from "../../schedule/plan.js";
import { isNothingToDo, WORKLOAD_UUIDS } from "../../workload.js";
import type { World } from "../world.js";
import { written } from "./people.js";

/**
 * The size of one element. The elements from one node fit in an entry, but the elements from two nodes exceed the size
 * limit.
 */
const ELEMENT_BYTES = Math.floor(SMALL_ENTRY_BYTES / 5);
const ELEMENTS = 3;

export const fill = (world: World, node: SimulatedNode, { entry: at, seed }: ActionOf<"fill">): boolean =>
  written(world, node, "write that fills an entry", async (entries) => {
    const entry = entries.find(({ uuid }) => uuid === WORKLOAD_UUIDS[at]) ?? entries[0];
    if (entry === undefined) return undefined;
    const add = Array.from({ length: ELEMENTS }, (_, index) => `${seed} ${index} `.padEnd(ELEMENT_BYTES, "-"));
    return { write: (transaction) => transaction.modify(entry.uuid, { tags: { add } }) };
  });

const largeOf = ({ attributes: { tags } }: Entry): readonly Value[] =>
  Array.isArray(tags) ? tags.filter((tag) => String(tag).length >= ELEMENT_BYTES) : [];

export const shrink = (world: World, node: SimulatedNode, { isDeletion }: ActionOf<"shrink">): boolean =>
  written(
    world,
    node,
    "write that shrinks an entry",
    async (entries) => {
      const [entry] = entries.toSorted((left, right) => largeOf(right).length - largeOf(left).length);
      const large = entry ? largeOf(entry) : [];
      if (entry === undefined || large.length === 0) return undefined;
      if (large.length > ELEMENTS) world.count("entry-outgrown");
      const { uuid } = entry;
      const remove = large.slice(0, 1);
      return {
        entry,
        write: (transaction) =>
          isDeletion ? transaction.delete(uuid) : transaction.modify(uuid, { tags: { remove } }),
      };
    },
    (error) => isNothingToDo(error) && (error as ReplicaError).code !== "entry_too_large",
  );
