import { attributeOf } from "../model/schema.js";
import type { World } from "../world.js";
import type { Interface } from "./interface.js";
import { makeCall } from "./typed-calls.js";

/** Makes each call inside `transact`, and reads its effect before the commit. */
export const openTransactions = async (world: World): Promise<Interface> => {
  const node = await world.openNode();
  return {
    name: "transaction",
    node,
    prepare:
      ({ call, isAccepted }) =>
      (check) =>
        node.transact(async (transaction) => {
          await makeCall(world, transaction, call);
          if (isAccepted) await check("before the commit", transaction);
        }),
  };
};

/** Makes each `modify` with `seen`, and delivers it twice. See "Queued writes" in docs/reference/http-api.md. */
export const openLateWrites = async (world: World): Promise<Interface> => {
  const node = await world.openNode();
  return {
    name: "seen",
    node,
    prepare: ({ call: { kind, method, uuid, values = {} } }) => {
      if (method !== "modify" || uuid === undefined) return undefined;
      // `seen` does not make a counter safe to retry.
      const hasCounter = Object.keys(values).some((name) => attributeOf(world.schema, kind, name).merge === "counter");
      return async () => {
        const seen = (await node.kinds[kind].get(uuid))?.attributes;
        await node.kinds[kind].modify(uuid, values, { seen });
        if (!hasCounter) await node.kinds[kind].modify(uuid, values, { seen });
      };
    },
  };
};
