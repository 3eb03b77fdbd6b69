import type { EntryJson, JsonObject, SchemaJson } from "@concordat/http-api/json";
import { batchesOf } from "../model/data/batches.js";
import { kindIn, labelOf, rulesOf, schemaFor } from "../model/data/columns.js";
import { type DataAct, dataCommand } from "../model/data/data-command.js";
import { type DoneAct, PartlyDone, type WriteBack } from "../model/data/done-acts.js";
import {
  type ChangedEntry,
  changedNames,
  type EntryChange,
  holds,
  operationOf,
  reversed,
} from "../model/data/entry-change.js";
import { mergePatchBetween } from "../model/data/merge-patch.js";
import { formatCount, formatEntries } from "../model/quantity.js";
import { DaemonProblem } from "./daemon-problem.js";
import type { DataApi } from "./data-api.js";

export interface CommandForm {
  readonly suffix: string;
  /** Whether the web UI is served for an embedded replica instead of a node. */
  readonly isProgram: boolean;
}

export const commandOf = (act: DataAct, { suffix, isProgram }: CommandForm): string =>
  dataCommand(act, suffix, isProgram);

/**
 * Performs the web UI's writes. Each write can be undone, and never overwrites a value that the user has not seen. A
 * write is one transaction, unless it exceeds the node's limits for one.
 */
export class EntryWriter {
  readonly #api: DataApi;
  readonly #schema: SchemaJson;
  readonly #form: CommandForm;
  readonly #excludedKinds: readonly string[];

  /** @param excludedKinds the kinds that the history does not record */
  constructor(api: DataApi, schema: SchemaJson, form: CommandForm, excludedKinds: readonly string[] = []) {
    this.#api = api;
    this.#schema = schema;
    this.#form = form;
    this.#excludedKinds = excludedKinds;
  }

  /**
   * Creates an entry. Using the UUID of a deleted entry recreates that entry, and references to it become valid again.
   */
  create(attributes: JsonObject, uuid: string, verb = "Created"): Promise<DoneAct> {
    return this.#write([{ uuid, before: undefined, after: { attributes } }], verb, { act: "create", attributes });
  }

  /**
   * Updates an entry to `attributes`. Only the differences are written, so other people's changes to other attributes
   * are kept.
   */
  change(entry: ChangedEntry, attributes: JsonObject): Promise<DoneAct> {
    return this.changeAll([[entry, attributes]]);
  }

  changeAll(entries: readonly (readonly [ChangedEntry, JsonObject])[]): Promise<DoneAct> {
    const changes = entries.map(([before, attributes]) => ({ uuid: before.uuid, before, after: { attributes } }));
    const names = [...new Set(changes.flatMap(changedNames))].join(", ");
    const [[{ uuid, attributes: before }, values] = [{ uuid: "", attributes: {} }, {}]] = entries;
    const patch = { act: "patch", uuid, attributes: mergePatchBetween(before, values), values } as const;
    return this.#write(changes, `Changed ${names} of`, patch);
  }

  async delete(entries: readonly Pick<EntryJson, "uuid">[]): Promise<DoneAct> {
    const uuids = entries.map(({ uuid }) => uuid);
    // A version takes one request per entry, so a larger deletion relies on having read its entries a moment ago.
    const read = uuids.length > VERSIONS_MAX ? [] : await Promise.all(uuids.map((uuid) => this.#api.entry(uuid)));
    const versions = new Map(read.map(({ entry, version }) => [entry.uuid, version]));
    const current = read.length > 0 ? read.map(({ entry }) => entry) : (await this.#api.entries(uuids)).entries;
    const changes = current.map((entry) => ({ uuid: entry.uuid, before: entry, after: undefined }));
    if (changes.length === 0) throw new Error("The entries have already been deleted.");
    return this.#write(changes, "Deleted", { act: "delete", uuid: changes[0]?.uuid ?? "" }, versions);
  }

  /** @param verb the start of the action's description, which the name or the number of the entries completes */
  async #write(
    changes: readonly EntryChange[],
    verb: string,
    act: DataAct,
    versions?: ReadonlyMap<string, string>,
  ): Promise<DoneAct> {
    const ids: (string | undefined)[] = [];
    let count = 0;
    const done = (): DoneAct => {
      const written = changes.slice(0, count);
      const transactions = ids.filter((id) => id !== undefined);
      const isRecorded = transactions.length === ids.length && written.every((change) => this.#isRecorded(change));
      return {
        words: `${verb} ${this.#nameOf(written)}`,
        command: changes.length === 1 ? commandOf(act, this.#form) : undefined,
        changes: written,
        undoing: isRecorded ? { kind: "revert", transactions } : this.#writeBack(written),
      };
    };
    for (const batch of batchesOf(changes.map((change) => operationOf(change, versions?.get(change.uuid))))) {
      const id = await this.#api.transact(batch).catch((error: Error) => {
        if (count === 0) throw error;
        const progress = `${formatCount(count)} of ${formatEntries(changes.length)} were written, which you can undo.`;
        throw new PartlyDone(`${error.message} ${progress}`, done());
      });
      ids.push(id);
      count += batch.length;
    }
    return done();
  }

  #nameOf(changes: readonly EntryChange[]): string {
    const [only] = changes;
    if (only === undefined || changes.length > 1) return formatEntries(changes.length);
    return labelOf({ uuid: only.uuid, attributes: (only.before ?? only.after)?.attributes ?? {} }, this.#schema);
  }

  /** Returns whether the history records all of a change. It leaves out the attributes and kinds that are excluded. */
  #isRecorded(change: EntryChange): boolean {
    const kind = kindIn((change.before ?? change.after)?.attributes ?? {});
    if (kind !== undefined && this.#excludedKinds.includes(kind)) return false;
    const schema = schemaFor(this.#schema, kind);
    return changedNames(change).every((name) => rulesOf(schema, name)?.history !== false);
  }

  #holds(change: EntryChange, now: EntryJson | undefined): boolean {
    const schema = schemaFor(this.#schema, now && kindIn(now.attributes));
    return holds(change, now, (name) => (rulesOf(schema, name)?.merge ?? "register") !== "register");
  }

  #writeBack(changes: readonly EntryChange[]): WriteBack {
    // An undo that was interrupted between two transactions continues with the rest.
    let rest = changes;
    const write = async (): Promise<void> => {
      const created = rest.filter(({ before }) => before === undefined);
      const read = await Promise.all(created.map(({ uuid }) => this.#api.entry(uuid)));
      const versions = new Map(read.map(({ entry, version }) => [entry.uuid, version]));
      if (!read.every(({ entry }, at) => this.#holds(created[at] as EntryChange, entry)))
        throw new DaemonProblem("someone else has changed the data in the meantime", 412, undefined);
      for (const batch of batchesOf(rest.map((change) => operationOf(reversed(change), versions.get(change.uuid))))) {
        await this.#api.transact(batch).catch((error: Error) => {
          if (rest === changes) throw error;
          throw new Error(`${error.message} ${formatEntries(rest.length)} have not been put back yet.`);
        });
        rest = rest.slice(batch.length);
      }
    };
    return { kind: "write-back", holds: (change, now) => this.#holds(change, now), write };
  }
}

const VERSIONS_MAX = 50;
