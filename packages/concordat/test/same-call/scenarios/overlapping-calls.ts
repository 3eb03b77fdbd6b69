// Starts many calls on one transaction without awaiting any of them. They must take effect in the order of the calls.

import type { Transaction, Uuid } from "@concordat/replica";
import { expectEntries } from "../comparison.js";
import { expectAccepted, expectSame, rejectionOf } from "../difference.js";
import { isOfferedByClient, sendWrites } from "../interfaces/client.js";
import { type Database, destroy, type HasKinds, makeCall } from "../interfaces/typed-calls.js";
import type { Call } from "../model/calls.js";
import type { Model } from "../model/model.js";
import { attributeOf } from "../model/schema.js";
import { changesFor } from "../product.js";
import { Session, type Step } from "../session.js";
import type { World } from "../world.js";

const CALLS = 9;

export const overlappingCallsOnNode = async (world: World): Promise<void> => {
  const { dice } = world;
  const session = new Session(world, await world.openNode());
  const steps = await session.makeSeveral(CALLS);
  const node = await world.openNode();
  await runOverlapping("node", node, steps, (transaction, call) => {
    const untyped = dice.chance(0.3) && makeUntypedCall(world, transaction as unknown as Transaction, call);
    return untyped || makeCall(world, transaction, call);
  });
  await expectEntries("node", node, session.model);
  await expectRollback("node", node, session.model);
};

export const overlappingCallsOnClient = async (world: World): Promise<void> => {
  const node = await world.openNode();
  const device = await world.openDevice(node);
  const session = new Session(world, await world.openNode(), () => device.newUuid());
  const steps = await session.makeSeveral(CALLS, (call) => isOfferedByClient(world.schema, call));
  // The first calls wait in the outbox as separate transactions.
  const queued = steps.splice(0, world.dice.pick([0, 2, 4]));
  for (const { call } of queued) await expectAccepted("offline client", () => makeCall(world, device, call));
  await runOverlapping("client", device, steps, (transaction, call) => makeCall(world, transaction, call));
  await expectRollback("client", device, session.model);
  await expectAccepted("client, sync", () => sendWrites(device));
  await expectEntries("client's server", node, session.model);
  await expectEntries("client, after the sync", device, session.model);
};

/** Each write is followed by a count, which must see the earlier writes and none of the later ones. */
const runOverlapping = (
  topic: string,
  database: Database,
  steps: readonly Step[],
  make: (transaction: HasKinds, call: Call) => Promise<unknown>,
): Promise<unknown> =>
  expectAccepted(topic, () =>
    database.transact(async (transaction) => {
      const results = await Promise.all(
        steps.flatMap(({ call }) => [make(transaction, call), transaction.kinds.item.count()]),
      );
      const counts = results.filter((_, index) => index % 2 === 1);
      const expected = steps.map(({ after }) => after.uuidsOf("item").length);
      expectSame(`${topic}, counts`, counts, expected, () => "the number of items after each call");
    }),
  );

/** Makes a call without a kind, and therefore with stored names. Returns `undefined` if there is no such call. */
const makeUntypedCall = (
  { product, schema }: World,
  transaction: Transaction,
  call: Call,
): Promise<unknown> | undefined => {
  const { kind, method, values = {} } = structuredClone(call);
  const uuid = call.uuid as Uuid;
  const stored = Object.fromEntries(
    Object.entries(values).map(([name, value]) => [attributeOf(schema, kind, name).storedName, value as never]),
  );
  const changes = changesFor(product, stored);
  let result: Promise<unknown> | undefined;
  if (method === "create") result = transaction.create({ ...stored, kind }, { uuid });
  if (method === "modify") result = transaction.modify(uuid, changes as never);
  if (method === "delete") result = transaction.delete(uuid);
  destroy([stored, changes]);
  return result;
};

/** A failed `expect` must roll its transaction back, although the callback neither awaits it nor handles its error. */
const expectRollback = async (topic: string, database: Database, model: Model): Promise<void> => {
  const [uuid] = model.uuidsOf("item");
  if (uuid === undefined) return;
  const rejection = await rejectionOf(() =>
    database.transact(async ({ kinds }) => {
      void kinds.item.expect(uuid, { shelf: -1 });
      await kinds.item.delete(uuid);
    }),
  );
  const { code } = { code: undefined, ...rejection };
  expectSame(`${topic}, failed expect`, code, "version_mismatch", () => "the transaction's error");
  await expectEntries(topic, database, model);
};
