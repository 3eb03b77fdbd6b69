import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { memoryClientStorage, openClient } from "@concordat/client";
import { createApi } from "@concordat/concordat/http";
import { importFile } from "@concordat/import/file";
import { type Kinds, systemClock, systemRandom, type Value } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync } from "@concordat/sync";
import { Nodes, openChannel, refresh } from "../counts/nodes.js";
import { sampleUuid } from "../sample/sample-entries.js";
import { sized } from "../sized.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import type { Shape } from "./shapes.js";

/** A step in the life of a large entry. Each step starts from the state that the previous steps have left. */
export interface Step {
  readonly name: string;
  /** The number of times that a short step is run, so that its median can be compared with that of another step. */
  readonly rounds?: number;
  readonly prepare?: () => Promise<unknown>;
  readonly run: () => Promise<unknown>;
}

const SHORT_ROUNDS = sized(7, 1);
/** The number of parts that the steps add one by one. */
const SPARE_PARTS = 20;
const AREA = "north";

/** Opens three nodes in memory, and returns the steps for an attribute with `size` parts. The last step closes them. */
export const openLargeEntry = async (shape: Shape, size: number): Promise<Step[]> => {
  const kinds: Kinds = {
    person: { area: { type: "string" } },
    group: { area: { type: "string" }, parts: shape.rules },
  };
  const nodes = new Nodes({ clock: systemClock, random: systemRandom }, () => memoryStorage());
  const open = () => nodes.open(kinds, { area: "area" });
  const [hub, partner, empty] = [await open(), await open(), await open()];
  await hub.db.setHistory({ enabled: true });
  if (shape.rules.reference)
    await hub.db.transact(async (transaction) => {
      for (let part = 0; part < 1.5 * size + SPARE_PARTS; part += 1)
        await transaction.create({ kind: "person", area: AREA }, { uuid: sampleUuid(part) });
    });
  await refresh(partner, hub);

  const range = (first: number, count: number): number[] => Array.from({ length: count }, (_, at) => first + at);
  // An assignment replaces half of the parts.
  const [first, second] = [shape.valueOf(range(0, size)), shape.valueOf(range(size / 2, size))];
  let spare = 1.5 * size;
  const addOne = (): Value => {
    spare += 1;
    return shape.add?.(spare) ?? shape.valueOf([...range(0, size), spare]);
  };
  let removed = size / 2;
  const removeOne = (): Value => {
    removed += 1;
    return shape.remove?.(removed) ?? addOne();
  };

  const [own, ofHttp] = [sampleUuid(-1), sampleUuid(-2)];
  const groups = hub.db.kinds.group as NonNullable<(typeof hub.db.kinds)[string]>;
  const write = (parts: Value, by?: string): Promise<unknown> =>
    hub.db.transact(async (transaction) => transaction.kinds.group?.modify(own, { parts }), { by });
  const pull = (): Promise<unknown> => partner.db.pullFrom(openChannel(partner, hub));
  const revert = async (): Promise<void> => {
    const { changed } = await hub.db.revert({ by: "app assignment" });
    if (changed !== 1) throw new Error(`The revert changed ${changed} entries instead of one.`);
  };
  /** A counter gets a part from each client, so it cannot be created with its parts. */
  const countClients = async (): Promise<void> => {
    if (shape.rules.merge !== "counter") return;
    await hub.db.transact(async (transaction) => {
      for (const part of range(0, size)) await transaction.kinds.group?.modify(own, { parts: shape.add?.(part) });
    });
  };

  const api = createApi({ access: "unchecked", replica: hub.db, version: "bench" });
  const request = async (method: string, path: string, json?: Value): Promise<string> => {
    const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
    const body = json === undefined ? null : JSON.stringify(json);
    const response = await api.request(path, { method, body, headers: { "content-type": type } });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path} failed: ${text}`);
    return text;
  };
  const path = `/v1/entries/${ofHttp}`;
  const file = join(temporaryDirectory("parts"), "groups.ndjson");
  const exportGroups = async (): Promise<void> =>
    writeFile(file, await request("GET", `/v1/export?filter=${encodeURIComponent('kind eq "group"')}`));

  const rights = { user: "clerk", reads: [AREA], writes: [AREA], kinds: ["person", "group"] };
  const route = createSync(hub.db, { rightsOf: () => rights });
  const client = await openClient({
    url: "http://localhost/sync",
    user: rights.user,
    kinds,
    storage: memoryClientStorage(),
    autoSync: false,
    fetch: (url, init) => route(new Request(url, init)),
  });
  const ofClient = client.newUuid();
  const synced = async (written: Promise<unknown> | undefined): Promise<void> => {
    await written;
    await client.sync();
    const [rejected] = client.status().rejected;
    if (rejected) throw new Error(`The client's write was rejected: ${rejected.message}`);
  };

  const steps: Step[] = [
    { name: "Create", run: () => groups.create({ area: AREA, parts: first }, { uuid: own }) },
    { name: "Pull the creation", prepare: countClients, run: pull },
    { name: "Read", rounds: SHORT_ROUNDS, run: () => groups.get(own) },
    { name: "Add one part", rounds: SHORT_ROUNDS, run: () => write(addOne()) },
    { name: "Remove one part", rounds: SHORT_ROUNDS, run: () => write(removeOne()) },
    { name: "Pull those changes", run: pull },
    { name: "Export", run: exportGroups },
    { name: "Import into an empty node", run: () => importFile(empty.db, file) },
    { name: "Assign", run: () => write(second, "assignment") },
    { name: "Pull the assignment", run: pull },
    { name: "Read the history", run: () => groups.history(own) },
    { name: "Revert the assignment", run: revert },
    {
      name: "Import over other values",
      prepare: () => write(second),
      run: () => importFile(hub.db, file, { applyEdits: true }),
    },
    { name: "Delete", run: () => groups.delete(own) },
    {
      name: "Undelete",
      run: () => request("POST", "/v1/transactions", { operations: [{ op: "undelete", uuid: own }] }),
    },
    { name: "Client: download", run: () => client.sync() },
    {
      name: "Client: create",
      run: () => synced(client.kinds.group?.create({ area: AREA, parts: first }, { uuid: ofClient })),
    },
    { name: "Client: change one part", run: () => synced(client.kinds.group?.modify(own, { parts: removeOne() })) },
    { name: "Client: assign", run: () => synced(client.kinds.group?.modify(ofClient, { parts: second })) },
    { name: "HTTP: create", run: () => request("PUT", path, { attributes: { kind: "group", parts: first } }) },
    { name: "HTTP: read", run: () => request("GET", path) },
    {
      name: "HTTP: add one part",
      run: () => request("POST", `/v1/entries/${own}/modify`, { attributes: { parts: addOne() } }),
    },
    { name: "HTTP: assign", run: () => request("PUT", path, { attributes: { kind: "group", parts: second } }) },
    { name: "HTTP: patch", run: () => request("PATCH", path, { attributes: { parts: first } }) },
    { name: "Close", run: () => client.close().then(() => nodes.close()) },
  ];
  return steps.filter(({ name }) => !shape.omittedSteps?.test(name));
};
