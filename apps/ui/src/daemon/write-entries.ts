import type { EntryJson, JsonObject, SchemaJson } from "@concordat/http-api/json";
import { overwrittenBy, type SkippedChange, skippedText } from "../model/data/changed-since.js";
import { kindIn, labelOf, rulesOf, schemaFor } from "../model/data/columns.js";
import { type DataAct, dataCommand } from "../model/data/data-command.js";
import { type DoneAct, PartlyDone, type WriteBack } from "../model/data/done-acts.js";
import { type ChangedEntry, changedNames, type EntryChange, reversed } from "../model/data/entry-change.js";
import { mergePatchBetween } from "../model/data/merge-patch.js";
import { formatCount, formatEntries } from "../model/quantity.js";
import { type SelectedFrom, writeIfUnchanged } from "./conditional-write.js";
import { DaemonProblem } from "./daemon-problem.js";
import type { DataApi } from "./data-api.js";

export interface CommandForm {
  readonly suffix: string;
  /** Whether the web UI is connected to an embedded replica instead of a daemon. */
  readonly isProgram: boolean;
}

export const commandOf = (act: DataAct, { suffix, isProgram }: CommandForm): string =>
  dataCommand(act, suffix, isProgram);

/**
 * Performs the web UI's writes. Each write can be undone, and never overwrites a value that the user has not seen. A
 * write is one transaction, unless it exceeds the node's transaction size limits.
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

  /**
   * @param list the list from which the entries were selected. Entries that no longer match the list are not changed.
   */
  changeAll(entries: readonly (readonly [ChangedEntry, JsonObject])[], list?: SelectedFrom): Promise<DoneAct> {
    const changes = entries.map(([before, attributes]) => ({ uuid: before.uuid, before, after: { attributes } }));
    const names = [...new Set(changes.flatMap(changedNames))].join(", ");
    const [[{ uuid, attributes: before }, values] = [{ uuid: "", attributes: {} }, {}]] = entries;
    const patch = { act: "patch", uuid, attributes: mergePatchBetween(before, values), values } as const;
    return this.#write(changes, `Changed ${names} of`, patch, list);
  }

  /** Deletes the entries that still have exactly these values. */
  delete(entries: readonly ChangedEntry[], list?: SelectedFrom): Promise<DoneAct> {
    const changes = entries.map((entry) => ({ uuid: entry.uuid, before: entry, after: undefined }));
    return this.#write(changes, "Deleted", { act: "delete", uuid: changes[0]?.uuid ?? "" }, list);
  }

  /** @param verb the start of the action's description. The entry's name or the number of entries is appended. */
  async #write(changes: readonly EntryChange[], verb: string, act: DataAct, list?: SelectedFrom): Promise<DoneAct> {
    const outcome = await writeIfUnchanged(this.#api, this.#schema, changes, list);
    const { written, skipped, failure } = outcome;
    if (written.length === 0) throw failure?.error ?? this.#allSkipped(skipped);
    const transactions = outcome.transactions.filter((id) => id !== undefined);
    const isRecorded =
      transactions.length === outcome.transactions.length && written.every((change) => this.#isRecorded(change));
    const done: DoneAct = {
      words: `${verb} ${this.#nameOf(written)}`,
      warning: skipped.length > 0 ? skippedText(skipped, this.#schema) : undefined,
      command: changes.length === 1 ? commandOf(act, this.#form) : undefined,
      changes: written,
      undoing: isRecorded ? { kind: "revert", transactions } : this.#writeBack(written),
    };
    if (failure === undefined) return done;
    const progress = `${formatCount(written.length)} of ${formatEntries(changes.length)} were written, which you can undo.`;
    throw new PartlyDone(`${failure.error.message} ${progress}`, done);
  }

  /** Returns the error for a write that skipped all entries, with the status that the node would have sent. */
  #allSkipped(skipped: readonly SkippedChange[]): DaemonProblem {
    if (skipped.length === 1 && skipped[0]?.reason === "deleted")
      return new DaemonProblem("Someone else has deleted the entry.", 410, undefined);
    return new DaemonProblem(`Nothing was written. ${skippedText(skipped, this.#schema)}`, 412, undefined);
  }

  #nameOf(changes: readonly EntryChange[]): string {
    const [only] = changes;
    if (only === undefined || changes.length > 1) return formatEntries(changes.length);
    return labelOf({ uuid: only.uuid, attributes: (only.before ?? only.after)?.attributes ?? {} }, this.#schema);
  }

  /** Returns whether the history records a change completely. The history omits excluded attributes and kinds. */
  #isRecorded(change: EntryChange): boolean {
    const kind = kindIn((change.before ?? change.after)?.attributes ?? {});
    if (kind !== undefined && this.#excludedKinds.includes(kind)) return false;
    const schema = schemaFor(this.#schema, kind);
    return changedNames(change).every((name) => rulesOf(schema, name)?.history !== false);
  }

  #writeBack(changes: readonly EntryChange[]): WriteBack {
    // An undo that was interrupted between two transactions resumes with the remaining changes.
    let rest: readonly EntryChange[] = changes.map(reversed);
    let skippedCount = 0;
    const write = async (): Promise<number> => {
      const { written, skipped, failure } = await writeIfUnchanged(this.#api, this.#schema, rest);
      skippedCount += skipped.length;
      rest = failure?.rest ?? [];
      if (failure && written.length === 0) throw failure.error;
      if (failure)
        throw new Error(`${failure.error.message} ${formatEntries(rest.length)} have not been restored yet.`);
      if (skippedCount === changes.length) throw this.#allSkipped(skipped);
      return skippedCount;
    };
    const holds = (change: EntryChange, now: EntryJson | undefined): boolean =>
      now === undefined || change.after === undefined
        ? now === change.after
        : overwrittenBy(reversed(change), now, this.#schema).length === 0;
    return { kind: "write-back", holds, write };
  }
}
