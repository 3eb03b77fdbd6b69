import { setTimeout as wait } from "node:timers/promises";
import { type ReplicaMembers, serve } from "@concordat/cluster";
import type { Uuid } from "@concordat/crdt";
import { openReplica, type Replica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";

/*
 * The sites of the fleet benchmark. Up to a few hundred sites share one process. They keep their data in memory, but
 * each has its own keys and connections.
 */

const PATIENCE = { timeoutMs: 900_000 };

const shops = new Map<string, Replica>();
const memberships = new Map<string, ReplicaMembers>();

/** Starts a shop. If no token is given, the shop's directory must have been prepared by `enrolSites`. */
export const startShop = async (name: string, directory: string, token?: string): Promise<void> => {
  const replica = await openReplica({ storage: memoryStorage() });
  shops.set(name, replica);
  const { members } = await serve(replica, { directory });
  memberships.set(name, members);
  if (token !== undefined) await members.join(token);
  await until(replica, `${name} has no copy.`, async () => replica.status().site !== undefined);
};

/** Creates an order in each of the named shops, and resolves when all the orders have reached the hub. */
export const sell = async (names: readonly string[]): Promise<void> => {
  await Promise.all(
    names.map(async (name) => {
      const replica = shops.get(name) as Replica;
      await replica.create({ product: "Tea", quantity: 1 });
      const { kind } = await replica.waitUntilSent(PATIENCE);
      if (kind !== "sent") throw new Error(`The order of ${name} has not reached the hub.`);
    }),
  );
};

export const waitFor = async (name: string, token: string): Promise<void> => {
  const { kind } = await (shops.get(name) as Replica).waitFor(token, PATIENCE);
  if (kind !== "seen") throw new Error(`${name} has not caught up with the hub.`);
};

/**
 * Resolves when the price is visible in every shop. This function polls, because `waitFor` would wake the idle shops.
 */
export const showPrice = async (product: Uuid, price: number): Promise<void> => {
  for (const [name, replica] of shops)
    await until(
      replica,
      `The new price has not reached ${name}.`,
      async () => (await replica.get(product))?.attributes.price === price,
    );
};

/** Resolves when every shop knows the member at `origin`. A shop links to that member only after its hub has failed. */
export const learnOf = async (origin: string): Promise<void> => {
  for (const [name, replica] of shops)
    await until(replica, `${name} does not know ${origin}.`, async () =>
      (memberships.get(name) as ReplicaMembers).list().some((member) => member.origin === origin),
    );
};

/** Shortens the shops' wait for their stopped hub, and resolves when all of them have a copy from `origin`. */
export const switchTo = async (origin: string): Promise<void> => {
  for (const replica of shops.values()) replica.adjust({ switchAfterMs: 5_000 });
  for (const [name, replica] of shops)
    await until(
      replica,
      `${name} has not switched to ${origin}.`,
      async () => replica.status().site?.follows === origin,
    );
};

const until = async (replica: Replica, problem: string, isSo: () => Promise<boolean>): Promise<void> => {
  const deadline = Date.now() + PATIENCE.timeoutMs;
  while (!(await isSo())) {
    if (Date.now() > deadline) throw new Error(`${problem} ${JSON.stringify(replica.status().partners)}`);
    await wait(20);
  }
};
