import { randomUuid, type Uuid } from "@concordat/crdt";
import { allPlaces, listImports, type PlannedRows, printsOfColumn, textOf, undoImport } from "@concordat/import/write";
import { attributesToJson, type Json, type JsonObject } from "@concordat/json";
import type { Replica } from "@concordat/replica";
import { recordingWriter } from "../../model/recording-replica.js";
import { type ChangedPlace, watchedReplica } from "../../model/watched-replica.js";
import type { SimulatedNode } from "../../node/simulated-node.js";
import type { ActionOf } from "../../schedule/action.js";
import { SeededRandom } from "../../seeded-random.js";
import { defaultWorkload, WORKLOAD_UUIDS } from "../../workload.js";
import { workloadEntriesOf } from "../members.js";
import type { World } from "../world.js";
import { isRefusal } from "./import-refusal.js";
import { importRows, type SimulatedImport } from "./import-rows.js";
import { excuseImport } from "./reverts.js";

/** The state of the simulated import files in one run. */
interface Files {
  /** The rows of the file, which changes between imports. */
  readonly list: Record<string, Json>[];
  /** For each import, the values in its file, each combined with the location that it is written to. */
  readonly values: Map<Uuid, ReadonlySet<string>>;
  /** The imports that an operator has started to undo. */
  readonly undone: Set<Uuid>;
  /** The entries that were changed or removed when an import was undone. */
  readonly restored: Set<Uuid>;
  /** The replicas that an operator is currently using. */
  readonly busy: Set<Replica>;
}

const filesOf = new WeakMap<World, Files>();

/** The context for an operator working on one node. */
interface Desk {
  readonly files: Files;
  readonly random: SeededRandom;
  readonly replica: Replica;
  /** Wraps the replica so that every write is reported as a violation unless `isAllowed` accepts it. */
  allowing(what: string, isAllowed: (change: ChangedPlace) => boolean): Replica;
}

/**
 * Changes some cells of the file, and imports it with random options. The import may write only the values in its rows,
 * and may replace an existing value only if an option or the previous edition allows that.
 */
export const importList = (world: World, node: SimulatedNode, { seed }: ActionOf<"import-list">): boolean =>
  atDesk(world, node, seed, async (desk) => {
    const { files, random, replica } = desk;
    const rowsOfFile = () =>
      files.list.map((row) => ({ uuid: drawUuid(random), attributes: { ...row }, isDerived: true, isPart: true }));
    const previousRows = rowsOfFile();
    for (const row of files.list) if (random.chance(0.5)) Object.assign(row, drawCell(random));
    const rows = rowsOfFile().filter(() => random.chance(0.8));
    const options = random.pick<Partial<SimulatedImport>>([
      {},
      { replaces: true },
      { update: COLUMNS.filter(() => random.chance(0.5)) },
      { previousRows, keepsChanges: true },
    ]);
    const seen = new Set(options.previousRows ? valuesIn(replica, previousRows) : []);
    const isFromFile = ({ name, place, after }: ChangedPlace, values: ReadonlySet<string>): boolean =>
      after === undefined || name === "hits"
        ? rows.some(({ attributes }) => name in attributes)
        : values.has(valueAt(place, after));
    const isAsked = ({ name, place, before, found }: ChangedPlace): boolean => {
      if (found !== "live" || options.replaces || options.update?.includes(name)) return true;
      return options.previousRows !== undefined && (before === undefined || seen.has(valueAt(place, before)));
    };
    const file = { rows, key: "name", ...options };
    await send(desk, file, "importing a file", (change, values) => isFromFile(change, values) && isAsked(change));
    world.count("imported");
    await send(desk, { rows, key: "name" }, "importing the same file again", ({ found }) => found !== "live");
  });

const COLUMNS = ["title", "tags", "settings", "hits", "owner"];

/**
 * Exports the entries, edits one cell, and imports the file later. Only that cell may change, and only if nobody else
 * has changed it.
 */
export const importExport = (world: World, node: SimulatedNode, { seed }: ActionOf<"import-export">): boolean =>
  atDesk(world, node, seed, async (desk) => {
    const { files, random, replica } = desk;
    const entries = await workloadEntriesOf(replica);
    if (entries.length === 0) return;
    const edited = random.pick(entries);
    const rows = entries.map(({ uuid, attributes }) => {
      const cells = attributesToJson(attributes);
      const base = Object.entries(cells).flatMap(([name, json]) => printsOfColumn(uuid, [name], json));
      const edit = uuid === edited.uuid && { title: `edited ${seed}` };
      return { uuid, attributes: { ...cells, ...edit }, isPart: true, base: base.join(" ") };
    });
    await new Promise<void>((resolve) => world.time.after(random.between(1, 1_000), resolve));
    if (node.replica !== replica) return;
    await send(
      desk,
      { rows, keepsChanges: random.chance(0.7) },
      "importing an edited export",
      ({ uuid, name, before, found }) => {
        const isEdit = uuid === edited.uuid && name === "title";
        // An entry counts as new if its deletion was purged or its import was undone.
        const isNew = found === "absent" || (found === "tombstone" && files.restored.has(uuid));
        return isNew || (isEdit && (before === undefined || before === edited.attributes.title));
      },
    );
    world.count("export-imported");
  });

/** Undoes a random import on the node. The undo may replace only values that come from undone imports. */
export const undoRandomImport = (world: World, node: SimulatedNode, { seed }: ActionOf<"undo-import">): boolean =>
  atDesk(world, node, seed, async ({ files, random, replica, allowing }) => {
    const open = (await listImports(replica)).filter(({ undoneAt }) => undoneAt === undefined);
    if (open.length === 0) return;
    const { id } = random.pick(open);
    files.undone.add(id);
    const isImported = (value: string): boolean => [...files.undone].some((run) => files.values.get(run)?.has(value));
    const undoing = allowing("undoing an import", ({ uuid, name, place, before }) => {
      files.restored.add(uuid);
      return before === undefined || name === "hits" || isImported(valueAt(place, before));
    });
    for (const uuid of await excuseImport(world, node, replica, id)) files.restored.add(uuid);
    await undoImport(undoing, id);
    world.count("import-taken-back");
  });

const send = async (
  { files, random, replica, allowing }: Desk,
  file: Omit<SimulatedImport, "id">,
  what: string,
  isAllowed: (change: ChangedPlace, values: ReadonlySet<string>) => boolean,
): Promise<PlannedRows> => {
  const id = drawUuid(random);
  const values = new Set(valuesIn(replica, file.rows));
  files.values.set(id, values);
  const writing = allowing(what, (change) => isAllowed(change, values));
  return importRows(writing, { ...file, id });
};

const valuesIn = ({ schema }: Replica, rows: SimulatedImport["rows"]): string[] =>
  rows.flatMap(({ attributes }) => [...allPlaces(schema, attributes)].map(([place, json]) => valueAt(place, json)));

const valueAt = (place: string, json: Json): string => `${place} ${textOf(json)}`;

const drawUuid = (random: SeededRandom): Uuid => randomUuid(random.bytes(16));

/**
 * Generates a random cell for the import file. The workload never writes the same value, unless the cell is a removal,
 * a reference or a count.
 */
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

/**
 * Runs `work` unless another operator is working on the node. Imports run only with the default workload, because the
 * files match only that workload's entries.
 */
const atDesk = (world: World, node: SimulatedNode, seed: number, work: (desk: Desk) => Promise<void>): boolean => {
  const { replica, process, index } = node;
  const files = filesOf.get(world) ?? newFiles();
  filesOf.set(world, files);
  if (replica === undefined || process === undefined || index === world.plan.pullOnly) return false;
  if (world.workload !== defaultWorkload || files.busy.has(replica)) return false;
  const allowing: Desk["allowing"] = (what, isAllowed) =>
    watchedReplica(
      replica,
      (view) => recordingWriter(view, node, world.history),
      (change) => {
        if (!isAllowed(change)) world.violate("content", `node ${index}: ${what} wrote ${JSON.stringify(change)}`);
      },
    );
  files.busy.add(replica);
  process.writes += 1;
  const done = work({ files, random: SeededRandom.of(seed), replica, allowing }).finally(() => {
    files.busy.delete(replica);
    process.writes -= 1;
  });
  world.watch(`an import at node ${index}`, done, isRefusal);
  return true;
};

/**
 * Returns the initial files. The first three names in the file collide with names that the workload gives to its own
 * entries.
 */
const newFiles = (): Files => ({
  list: Array.from({ length: 5 }, (_, at) => ({ name: `n${at}` })),
  values: new Map(),
  undone: new Set(),
  restored: new Set(),
  busy: new Set(),
});
