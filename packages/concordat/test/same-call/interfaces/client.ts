import type { Call } from "../model/calls.js";
import { attributeOf, type Schema } from "../model/schema.js";
import type { World } from "../world.js";
import type { Interface } from "./interface.js";
import { type Device, makeCall } from "./typed-calls.js";

/** Makes each call on a client, and reads its effect before the client syncs. */
export const openClientCalls = async (world: World): Promise<Interface & { readonly device: Device }> => {
  const node = await world.openNode();
  const device = await world.openDevice(node);
  return {
    name: "client",
    node,
    device,
    prepare: ({ call, isAccepted }) => {
      if (!isOfferedByClient(world.schema, call)) return undefined;
      return async (check) => {
        await makeCall(world, device, call);
        // Only the server finds a duplicate, so the client may show a write that is rejected later.
        if (isAccepted) await check("before the sync", device);
        await sendWrites(device);
      };
    },
    settle: async () => device.sync(),
  };
};

/** The client has neither `put` nor `save`, and writes files only with `putFile`. See docs/guides/files.md. */
export const isOfferedByClient = (schema: Schema, { kind, method, values = {} }: Call): boolean =>
  method !== "put" &&
  method !== "save" &&
  Object.keys(values).every((name) => attributeOf(schema, kind, name).typeName !== "file");

/** Syncs a client, and throws if the server has rejected a write. */
export const sendWrites = async (device: Device): Promise<void> => {
  await device.sync();
  const { rejected } = device.status();
  for (const { id } of rejected) await device.discard(id);
  const [first] = rejected;
  if (first) throw Object.assign(new Error(`The server rejected the write with ${first.code}.`), { code: first.code });
};
