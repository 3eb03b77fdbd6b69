import type { EntryJson, JsonObject, SchemaJson } from "@concordat/http-api/json";
import { KIND, labelOf, rulesOf, schemaFor } from "../model/data/columns.js";
import { type DataAct, dataCommand } from "../model/data/data-command.js";
import type { DoneAct } from "../model/data/done-acts.js";
import {
  type ChangedEntry,
  changedNames,
  type EntryChange,
  holds,
  operationOf,
  reversed,
} from "../model/data/entry-change.js";
import { mergePatchBetween } from "../model/data/merge-patch.js";
import { ownValue } from "../model/data/value.js";
import { formatEntries } from "../model/quantity.js";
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
 * Performs the web UI's writes. Each write is one transaction, can be undone, and never overwrites a value that the
 * user has not seen.
 */
export class EntryWriter {
  readonly #api: DataApi;
  readonly #schema: SchemaJson;
  readonly #form: CommandForm;

  constructor(api: DataApi, schema: SchemaJson, form: CommandForm) {
    this.#api = api;
    this.#schema = schema;
    this.#form = form;
  }

  /**
   * Creates an entry. Using the UUID of a deleted entry recreates that entry, and references to it become valid again.
   */
  create(attributes: JsonObject, uuid: string): Promise<DoneAct> {
    const words = `Created ${labelOf({ uuid, attributes }, this.#schema)}`;
    return this.#write([{ uuid, before: undefined, after: { attributes } }], words, { act: "create", attributes });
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
    return this.#write(changes, `Changed ${names} of ${this.#nameOf(entries.map(([entry]) => entry))}`, patch);
  }

  async delete(entries: readonly EntryJson[]): Promise<DoneAct> {
    const read = await Promise.all(entries.map(({ uuid }) => this.#api.entry(uuid)));
    const versions = new Map(read.map(({ entry, version }) => [entry.uuid, version]));
    const changes = read.map(({ entry }) => ({ uuid: entry.uuid, before: entry, after: undefined }));
    const act = { act: "delete", uuid: entries[0]?.uuid ?? "" } as const;
    return this.#write(changes, `Deleted ${this.#nameOf(entries)}`, act, versions);
  }

  #nameOf(entries: readonly ChangedEntry[]): string {
    const [only] = entries;
    return entries.length === 1 && only ? labelOf(only, this.#schema) : formatEntries(entries.length);
  }

  async #write(
    changes: readonly EntryChange[],
    words: string,
    act: DataAct,
    versions?: ReadonlyMap<string, string>,
  ): Promise<DoneAct> {
    await this.#api.transact(changes.map((change) => operationOf(change, versions?.get(change.uuid))));
    return {
      words,
      command: changes.length === 1 ? commandOf(act, this.#form) : undefined,
      changes,
      holds: (entries) => changes.every((change) => this.#holds(change, entries.get(change.uuid))),
      undo: () => this.#undo(changes),
    };
  }

  #holds(change: EntryChange, now: EntryJson | undefined): boolean {
    const kind = now && ownValue(now.attributes, KIND);
    const schema = schemaFor(this.#schema, typeof kind === "string" ? kind : undefined);
    return holds(change, now, (name) => (rulesOf(schema, name)?.merge ?? "register") !== "register");
  }

  async #undo(changes: readonly EntryChange[]): Promise<void> {
    const created = changes.filter(({ before }) => before === undefined);
    const read = await Promise.all(created.map(({ uuid }) => this.#api.entry(uuid)));
    const versions = new Map(read.map(({ entry, version }) => [entry.uuid, version]));
    if (!read.every(({ entry }, at) => this.#holds(created[at] as EntryChange, entry)))
      throw new DaemonProblem("someone else has changed the data in the meantime", 412, undefined);
    await this.#api.transact(changes.map((change) => operationOf(reversed(change), versions.get(change.uuid))));
  }
}
