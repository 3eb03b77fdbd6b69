import type { ClientOptions, DateValue } from "@concordat/client";
import { defineKinds, type KindReplica, type Uuid } from "@concordat/replica";
import { onTestFinished } from "vitest";
import { KINDS } from "./board-kinds.js";
import { Device, type Library, SyncWorld, type TestNode, type WorldOptions } from "./sync-world.js";

/** The task board, with a photo in each comment. */
export const kinds = defineKinds({ ...KINDS, comment: { ...KINDS.comment, photo: { type: "file", stored: "image" } } });

/** A window needs a required date. */
const datedKinds = defineKinds({ ...kinds, task: { ...kinds.task, due: { ...kinds.task.due, required: true } } });

export const storedFile = (text: string, type = "image/jpeg", name = "tea.jpg") => ({
  name,
  type,
  bytes: new TextEncoder().encode(text),
});

export const jpeg = (text: string): File => new File([text], "tea.jpg", { type: "image/jpeg" });

/** A device whose file requests can be observed and disturbed. */
class Camera extends Device {
  /** The method of each file request, or "check". */
  readonly requests: string[] = [];
  /** Handles a file request. `deliver` passes the request to the device's node. */
  intercept = (deliver: () => Promise<Response>, _method: string): Promise<Response> => deliver();

  open(options: Partial<ClientOptions<typeof kinds>> = {}, library?: Library) {
    const fetch: Device["fetch"] = async (url, init) => {
      if (init.method === "POST") return this.fetch(url, init);
      const request = new Request(url, { ...init, headers: { ...init.headers, "x-session": this.session } });
      const method = url.includes("&check=") ? "check" : request.method;
      this.requests.push(method);
      return this.intercept(() => this.node?.handle(request) ?? Promise.reject(new TypeError("offline")), method);
    };
    return this.openTab({ kinds, fetch, ...options }, library);
  }

  override openStore(prefix = "concordat files") {
    return super.openStore(prefix);
  }

  /** Returns the contents of the files on the device, sorted. */
  async files(): Promise<string[]> {
    const rows = [...(await (await this.openStore()).read())].filter(([key]) => key !== "index");
    return rows.map(([, bytes]) => Buffer.from(bytes).toString()).sort();
  }
}

/** Starts a node with one task and one comment without a photo, and a synced client. */
export const photoWorld = async (sync: WorldOptions["sync"] = {}, dated?: { readonly due: DateValue }) => {
  const world = new SyncWorld({ replica: { kinds: dated ? datedKinds : kinds }, sync });
  onTestFinished(() => world.close());
  const node = await world.addNode();
  const commentsOf = ({ db }: TestNode) => (db as KindReplica<typeof kinds>).kinds.comment;
  const comments = commentsOf(node);
  const task = await node.db.kinds.task.create({ area: "north", title: "Depot", ...dated });
  const id = await comments.create({ task });
  world.grant("ann", ["north"]);
  const addDevice = (): Camera => new Camera(world, "ann");
  const device = addDevice();
  const db = await device.open();
  await db.sync();
  const onNode = async (uuid: Uuid = id, at = node): Promise<string | undefined> => {
    const bytes = (await commentsOf(at).get(uuid))?.attributes.photo?.bytes;
    return bytes && Buffer.from(bytes).toString();
  };
  return { addDevice, comment: db.kinds.comment, comments, commentsOf, db, device, id, node, onNode, task, world };
};
