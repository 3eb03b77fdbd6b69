import { randomUuid, type Uuid } from "@concordat/crdt";
import {
  allPlaces,
  type ImportedRows,
  type ImportRequest,
  type ImportRow,
  importRows,
  listImports,
  printsOfColumn,
  RowSearch,
  textOf,
  undoImport,
} from "@concordat/import/write";
import { attributesToJson, type Json, type JsonObject } from "@concordat/json";
import type { Replica } from "@concordat/replica";
import { recordingWriter } from "../../model/recording-replica.js";
import { type ChangedPlace, watchedReplica } from "../../model/watched-replica.js";
import type { SimulatedNode } from "../../node/simulated-node.js";
import type { ActionOf } from "../../schedule/action.js";
import { SeededRandom } from "../../seeded-random.js";
import { defaultWorkload, isNothingToDo, WORKLOAD_UUIDS } from "../../workload.js";
import { entriesOf } from "../members.js";
import { isOfDisk, type World } from "../world.js";

/** The files of a run. */
interface Files {
  /** The rows of the list, which changes from import to import. */
  readonly list: Record<string, Json>[];
  /** By import: its values, each with its place. */
  readonly values: Map<Uuid, ReadonlySet<string>>;
  /** The imports that somebody has begun to take back. */
  readonly takenBack: Set<Uuid>;
  /** The entries that this has changed or removed. */
  readonly restored: Set<Uuid>;
  /** The replicas at which an operator is at work. */
  readonly busy: Set<Replica>;
}

const filesOf = new WeakMap<World, Files>();

/** What an operator has at one node. */
interface Desk {
  readonly files: Files;
  readonly random: SeededRandom;
  readonly replica: Replica;
  /** The replica, on which a write is a violation unless `isAllowed`. */
  allowing(what: string, isAllowed: (change: ChangedPlace) => boolean): Replica;
}

/** Changes some cells of the list, and imports it. It writes only what its rows have, and nothing a second time. */
export const importList = (world: World, node: SimulatedNode, { seed }: ActionOf<"import-list">): boolean =>
  atDesk(world, node, seed, async (desk) => {
    const { files, random } = desk;
    for (const row of files.list) if (random.chance(0.5)) Object.assign(row, drawCell(random));
    const rows = files.list
      .filter(() => random.chance(0.8))
      .map((row): ImportRow => ({ uuid: drawUuid(random), attributes: { ...row }, isDerived: true, isPart: true }));
    const request = { rows, key: "name", replaces: random.chance(0.2) };
    const first = await send(desk, request, "a list", ({ name, place, after }, values) =>
      after === undefined || name === "hits"
        ? rows.some(({ attributes }) => name in attributes)
        : values.has(valueAt(place, after)),
    );
    world.count("imported");
    if (first.contested.length > 0) return;
    await send(desk, { ...request, replaces: false }, "the same list again", ({ uuid }) => !first.uuids.includes(uuid));
  });

/**
 * Exports a table, edits one cell, and imports it later. Only that cell changes, and only if nobody else changed it.
 */
export const importExport = (world: World, node: SimulatedNode, { seed }: ActionOf<"import-export">): boolean =>
  atDesk(world, node, seed, async (desk) => {
    const { files, random, replica } = desk;
    const entries = await entriesOf(replica);
    if (entries.length === 0) return;
    const edited = random.pick(entries);
    const rows = entries.map(({ uuid, attributes }): ImportRow => {
      const cells = attributesToJson(attributes);
      const base = Object.entries(cells).flatMap(([name, json]) => printsOfColumn(uuid, [name], json));
      const edit = uuid === edited.uuid && { title: `edited ${seed}` };
      return { uuid, attributes: { ...cells, ...edit }, isPart: true, base: base.join(" ") };
    });
    await new Promise<void>((resolve) => world.time.after(random.between(1, 1_000), resolve));
    if (node.replica !== replica) return;
    await send(desk, { rows }, "an edited export", ({ uuid, name, before, found }) => {
      const isEdit = uuid === edited.uuid && name === "title";
      // An entry whose deletion is purged, or whose import was taken back, is as if it had never been there.
      const isNew = found === "absent" || (found === "tombstone" && files.restored.has(uuid));
      return isNew || (isEdit && (before === undefined || before === edited.attributes.title));
    });
    world.count("export-imported");
  });

/** Takes back any import of the node. That replaces no value but those of imports that were taken back. */
export const takeImportBack = (world: World, node: SimulatedNode, { seed }: ActionOf<"undo-import">): boolean =>
  atDesk(world, node, seed, async ({ files, random, replica, allowing }) => {
    const open = (await listImports(replica)).filter(({ undoneAt }) => undoneAt === undefined);
    if (open.length === 0) return;
    const { id } = random.pick(open);
    files.takenBack.add(id);
    const isImported = (value: string): boolean =>
      [...files.takenBack].some((run) => files.values.get(run)?.has(value));
    const undoing = allowing("taking an import back", ({ uuid, name, place, before }) => {
      files.restored.add(uuid);
      return before === undefined || name === "hits" || isImported(valueAt(place, before));
    });
    await undoImport(undoing, id);
    world.count("import-taken-back");
  });

const send = async (
  { files, random, replica, allowing }: Desk,
  request: Pick<ImportRequest, "rows" | "key" | "replaces">,
  what: string,
  isAllowed: (change: ChangedPlace, values: ReadonlySet<string>) => boolean,
): Promise<ImportedRows> => {
  const id = drawUuid(random);
  const places = request.rows.flatMap(({ attributes }) => [...allPlaces(replica.schema, attributes)]);
  const values = new Set(places.map(([place, json]) => valueAt(place, json)));
  files.values.set(id, values);
  const writing = allowing(what, (change) => isAllowed(change, values));
  const whole = { id, file: "-", line: 1, ...request };
  return importRows(writing, whole, await RowSearch.open(replica, whole));
};

const valueAt = (place: string, json: Json): string => `${place} ${textOf(json)}`;

const drawUuid = (random: SeededRandom): Uuid => randomUuid(random.bytes(16));

/** Values that the workload never writes, but for references and counts. */
const drawCell = (random: SeededRandom): JsonObject => {
  const text = `i${random.below(1_000)}`;
  return random.pick<JsonObject>([
    { title: text },
    { title: null },
    { tags: [text, "listed"] },
    { settings: { [`k${random.below(3)}`]: text } },
    { hits: random.between(1, 9) },
    { owner: random.pick(WORKLOAD_UUIDS) },
  ]);
};

/** Runs `work` if no other operator is at the node. The files fit the entries of the default workload alone. */
const atDesk = (world: World, node: SimulatedNode, seed: number, work: (desk: Desk) => Promise<void>): boolean => {
  const { replica, process, index } = node;
  const files = filesOf.get(world) ?? newFiles();
  filesOf.set(world, files);
  if (replica === undefined || process === undefined || index === world.plan.pullOnly) return false;
  if (world.workload !== defaultWorkload || files.busy.has(replica)) return false;
  const allowing: Desk["allowing"] = (what, isAllowed) =>
    watchedReplica(replica, recordingWriter(replica, node, world.history), (change) => {
      if (!isAllowed(change)) world.violate("content", `node ${index}: ${what} wrote ${JSON.stringify(change)}`);
    });
  files.busy.add(replica);
  process.writes += 1;
  const done = work({ files, random: SeededRandom.of(seed), replica, allowing }).finally(() => {
    files.busy.delete(replica);
    process.writes -= 1;
  });
  world.watch(`an import at node ${index}`, done, isRefusal);
  return true;
};

/** The workload gives the first three of these names to its entries. */
const newFiles = (): Files => ({
  list: Array.from({ length: 5 }, (_, at) => ({ name: `n${at}` })),
  values: new Map(),
  takenBack: new Set(),
  restored: new Set(),
  busy: new Set(),
});

/** Nodes that are apart may give one name to two entries. */
const isRefusal = (error: unknown): boolean => {
  const { code, cause = error } = Object(error) as { code?: string; cause?: unknown };
  return code === "invalid_body" || isNothingToDo(cause) || isOfDisk(cause);
};
