import type { Kinds, Uuid } from "@concordat/replica";
import type { Values } from "../model/values.js";
import { changesFor } from "../product.js";
import { asReplica, type Node, type World } from "../world.js";
import { sendWrites } from "./client.js";
import { httpClientOf } from "./http-client.js";
import { toMergePatch } from "./json-form.js";

type Way = "library" | "seen" | "client" | "HTTP" | "import" | "export";

/** Writes `value` to the attribute `name` of an item whose attributes are `seen`. */
type Edit = (uuid: Uuid, name: string, value: unknown, seen: Values) => Promise<unknown>;

/** Returns the ways to edit an item on `node`. The client has the schema `kinds`, and syncs with `server`. */
export const openEdits = async (world: World, node: Node, server: Node, kinds: Kinds): Promise<Record<Way, Edit>> => {
  const send = httpClientOf(node);
  const device = await world.openDevice(server, kinds);
  const importLine = (line: Values, replace: boolean) =>
    world.product.importFile.importFile(asReplica(node), world.writeFile("line.ndjson", JSON.stringify(line)), {
      replace,
    });
  return {
    library: (uuid, name, value, seen) => node.kinds.item.put(uuid, { ...seen, [name]: value }),
    seen: async (uuid, name, value, seen) => {
      for (const _ of ["first", "second"]) await node.kinds.item.modify(uuid, { [name]: value }, { seen });
    },
    client: async (uuid, name, value) => {
      await device.sync();
      await device.kinds.item.modify(uuid, changesFor(world.product, { [name]: value }));
      await sendWrites(device);
    },
    HTTP: (uuid, name, value, seen) =>
      send("PATCH", `/entries/${uuid}`, { attributes: { [name]: toMergePatch(seen[name], value) } }),
    import: (uuid, name, value, seen) =>
      importLine({ uuid, attributes: { ...seen, kind: "item", [name]: value } }, true),
    export: async (uuid, name, value) => {
      const entry = JSON.parse(await send("GET", `/entries/${uuid}`));
      await importLine({ ...entry, attributes: { ...entry.attributes, [name]: value } }, false);
    },
  };
};
