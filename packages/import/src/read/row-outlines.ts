import type { Json } from "@concordat/json";
import type { ImportedRows, ImportRequest } from "../write/import-request.js";
import type { Row } from "./row.js";
import type { ImportBatch } from "./sent-rows.js";

/** Sends one batch of serialised rows to the node. */
export type PostRows = (texts: readonly string[], areOutlines?: true) => Promise<ImportedRows>;

/**
 * Returns whether the node can tell from a row's UUID that the row is new. Rows without a UUID are matched by their
 * values, and the cells of an exported CSV row show whether the export was edited.
 */
export const mayOutline = (row: Row, { isPlan, isTrial, references, timeZone }: Partial<ImportRequest>): boolean =>
  isPlan === true &&
  !(isTrial || references || timeZone) &&
  row.uuid !== undefined &&
  !(row.isAddition || row.base || row.state || row.hiddenValues);

/**
 * Shortens the comparing pass for new rows. The outline of a row has its UUID, the values that the node checks in a new
 * row, and any attribute whose spelling the node has not checked yet.
 *
 * Outlines are sent only after a batch without any existing entries, so a repeated import needs no additional requests.
 */
export class RowOutlines {
  /** The attributes that every outline needs. It is `undefined` while whole rows are sent. */
  #checked: readonly string[] | undefined;
  readonly #sentNamesByKind = new Map<string | undefined, Set<string>>();

  /** Sends a batch, and returns the same answer as if all of its rows had been sent in full. */
  async send(batch: ImportBatch, post: PostRows): Promise<ImportedRows> {
    const isOutlined = this.#checked !== undefined && batch.every(({ outlined }) => outlined);
    const texts = batch.map(({ json, outlined }) => (isOutlined && outlined ? this.#outline(outlined) : json));
    let answer = await post(texts, isOutlined || undefined);
    const { outcomes } = answer;
    const areNew = outcomes.every((outcome) => outcome === "created");
    if (isOutlined && !areNew)
      answer = await post(batch.map(({ json }, at) => (outcomes[at] === "created" ? (texts[at] as string) : json)));
    this.#checked = areNew ? answer.checkedAttributes : undefined;
    return answer;
  }

  #outline({ attributes, isPart, since, uuid }: Row): string {
    const kind = typeof attributes.kind === "string" ? attributes.kind : undefined;
    const sentNames = this.#sentNamesByKind.get(kind) ?? new Set();
    if (this.#sentNamesByKind.size < REMEMBERED_MAX) this.#sentNamesByKind.set(kind, sentNames);
    const kept: [string, Json | undefined][] = [];
    for (const name of Object.keys(attributes)) {
      // The node checks nothing about an empty cell, not even the spelling of its column.
      if (sentNames.has(name) || attributes[name] === null) continue;
      kept.push([name, attributes[name]]);
      if (!this.#checked?.includes(name) && sentNames.size < REMEMBERED_MAX) sentNames.add(name);
    }
    return JSON.stringify({ uuid, attributes: Object.fromEntries(kept), isPart, since });
  }
}

/** Limits the number of kinds, and of names per kind, for a file in which every row has different ones. */
const REMEMBERED_MAX = 256;
