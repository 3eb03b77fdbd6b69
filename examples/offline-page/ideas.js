// An RxDB collection that replicates through the data API whenever a node is reachable.
import { createRxDatabase, defaultConflictHandler } from "rxdb/plugins/core";
import { replicateRxCollection } from "rxdb/plugins/replication";
import { getRxStorageDexie } from "rxdb/plugins/storage-dexie";
import { Subject } from "rxjs";

const database = await createRxDatabase({ name: "ideas", storage: getRxStorageDexie() });
const by = await database.storageToken; // identifies this browser's copy of the data, which counts its own votes

/** `votes` is the total from everyone. `counted` is the number of votes cast in this browser. */
const text = { type: "string", maxLength: 36 };
const number = { type: "integer" };
const properties = { id: text, title: { type: "string" }, votes: number, counted: number };
const schema = { version: 0, primaryKey: "id", type: "object", properties };

/** Emits `{ title, reason }` for each edit that a node has rejected. The edit is undone in this browser. */
export const rejections = new Subject();
const rejectedIds = new Set();

/**
 * Resolves a conflict. Keeps the local changes made since the node's state was read, and takes everything else from the
 * node.
 */
const resolve = ({ assumedMasterState: seen, newDocumentState: own, realMasterState: node }) => {
  if (rejectedIds.delete(own.id) || node._deleted) return node;
  const { title } = own.title === seen?.title ? node : own;
  return { ...node, title, votes: node.votes + own.counted - node.counted, counted: own.counted };
};
const conflictHandler = { ...defaultConflictHandler, resolve };
export const { ideas } = await database.addCollections({ ideas: { schema, conflictHandler } });

/** The statuses with which a node rejects a write permanently. Sending the write again would block all later writes. */
const REJECTED = [400, 404, 409, 413, 422];

const ask = async (path, method = "GET", body = undefined) => {
  const answer = await fetch(`/v1/${path}`, { method, body: JSON.stringify(body) });
  if (answer.ok || answer.status === 410 || answer.status === 412) return answer;
  if (path.startsWith("entries/") && REJECTED.includes(answer.status)) return answer;
  throw new Error(`${path}: ${answer.status}`); // RxDB retries the request
};
const attributesOf = ({ title }) => ({ kind: "idea", title });
const ideaOf = ({ uuid, attributes: { title, votes = 0 } }, counted = 0) => {
  return { id: uuid, title, votes, counted, _deleted: false };
};

/** Returns the node's current version of an idea, which is a deleted one if the node has none. */
const currentOf = async (own, seen) => {
  const answer = await ask(`entries/${own.id}`);
  return answer.ok ? ideaOf(await answer.json(), seen?.counted) : { ...own, _deleted: true };
};

/** Sends an idea along with the values last read from the node. Returns the node's current version if it differs. */
const send = async ({ newDocumentState: own, assumedMasterState: seen }) => {
  const path = `entries/${own.id}`;
  if (own._deleted) return void (await ask(`${path}?late=true`, "DELETE"));
  const votes = own.counted > 0 && { votes: { by, step: own.counted, total: own.counted } };
  const body = { attributes: { ...attributesOf(own), ...votes }, seen: seen ? attributesOf(seen) : {} };
  const answer = await ask(path, "PUT", body);
  if (answer.status === 410) return { ...own, _deleted: true };
  if (answer.status === 412) return currentOf(own, seen);
  if (!answer.ok) {
    const current = await currentOf(own, seen);
    rejectedIds.add(own.id);
    rejections.next({ title: own.title, reason: (await answer.json().catch(() => ({}))).detail ?? answer.status });
    return current;
  }
  const node = ideaOf(await answer.json(), own.counted);
  return node.title === own.title && node.votes === own.votes ? undefined : node;
};

const ideasWith = (id) => ideas.find({ selector: { id } }).exec();
const gone = async (id) => (await ideasWith(id)).map((idea) => ({ ...idea.toJSON(), _deleted: true }));
const pulled = async (entry) => ideaOf(entry, (await ideasWith(entry.uuid))[0]?.counted);
const readAll = async () => {
  const lines = await (await ask(`export?filter=${encodeURIComponent('kind eq "idea"')}`)).text();
  const all = await Promise.all((lines.match(/[^\n]+/g) ?? []).map((line) => pulled(JSON.parse(line))));
  return [...all, ...(await gone({ $nin: all.map(({ id }) => id) }))];
};

const changes = new Subject();
const again = () => setTimeout(() => changes.next("RESYNC"), 1000);
let source;

/**
 * Follows the change feed of whichever node responds. A node that does not recognise the checkpoint sends `reset`, and
 * all ideas are then read again.
 */
const follow = async (checkpoint) => {
  source?.close();
  source = new EventSource(`/v1/changes?${new URLSearchParams(checkpoint)}`);
  source.onerror = ({ target }) => target.readyState === EventSource.CLOSED && again();
  let before = Promise.resolve();
  const on = (event, read) =>
    source.addEventListener(event, ({ data = "{}", lastEventId: after }) => {
      const tell = async () => changes.next({ documents: await read(JSON.parse(data)), checkpoint: { after } });
      before = before.then(tell).catch(again);
    });
  on("put", async (entry) => (entry.attributes.kind === "idea" ? [await pulled(entry)] : []));
  on("delete", ({ uuid }) => gone(uuid));
  on("reset", readAll);
  if (!checkpoint?.after) on("open", readAll);
  return { documents: [], checkpoint };
};

const push = { handler: async (rows) => (await Promise.all(rows.map(send))).filter(Boolean) };
const pull = { handler: follow, stream$: changes };
replicateRxCollection({ collection: ideas, replicationIdentifier: "node", retryTime: 1000, push, pull });
