import type { Json } from "@concordat/json";
import type { ImportedRows, ImportRequest } from "../write/import-request.js";
import type { Row } from "./row.js";
import type { ImportBatch } from "./sent-rows.js";

/** Sends one batch of serialised rows to the node. */
export type PostRows = (texts: readonly string[], areOutlines?: true) => Promise<ImportedRows>;

/**
 * Returns whether the node can tell from a row's UUID that the row is new. Rows without a UUID are matched by their
 * values, and the edits in an exported CSV row are validated.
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
  /** The names that have been sent, each with whether its row was not from an export. */
  readonly #sentNamesByKind = new Map<string | undefined, Map<string, boolean>>();
  /** The rows of the current batch that are the first to send a name. */
  readonly #firstSenders = new Set<Row | undefined>();

  /** Sends a batch, and returns the same answer as if all of its rows had been sent in full. */
  async send(batch: ImportBatch, post: PostRows): Promise<ImportedRows> {
    const isOutlined = this.#checked !== undefined && batch.every(({ outlined }) => outlined);
    this.#firstSenders.clear();
    const texts = batch.map(({ json, outlined }) => (isOutlined && outlined ? this.#outline(outlined) : json));
    let answer = await post(texts, isOutlined || undefined);
    const { outcomes } = answer;
    const areNew = outcomes.every((outcome) => outcome === "created");
    if (isOutlined && !areNew) {
      // The node accepts an undeclared name with an unchanged value, so a new row must repeat the name.
      const isRepeated = batch.some(
        ({ outlined }, at) => outcomes[at] !== "created" && this.#firstSenders.has(outlined),
      );
      if (isRepeated) this.#sentNamesByKind.clear();
      const outlineAt = (at: number) =>
        isRepeated ? this.#outline(batch[at]?.outlined as Row) : (texts[at] as string);
      answer = await post(batch.map(({ json }, at) => (outcomes[at] === "created" ? outlineAt(at) : json)));
    }
    this.#checked = areNew ? answer.checkedAttributes : undefined;
    return answer;
  }

  #outline(row: Row): string {
    const { attributes, isPart, isStored, since, uuid } = row;
    const kind = typeof attributes.kind === "string" ? attributes.kind : undefined;
    // The node does not look for undeclared names in an export, so the first other row has to send a name again.
    const isJudged = !(isStored ?? since !== undefined);
    const sentNames = this.#sentNamesByKind.get(kind) ?? new Map<string, boolean>();
    if (this.#sentNamesByKind.size < REMEMBERED_MAX) this.#sentNamesByKind.set(kind, sentNames);
    const kept: [string, Json | undefined][] = [];
    for (const name of Object.keys(attributes)) {
      // The node checks nothing about an empty cell, not even the spelling of its column.
      if ((isJudged ? sentNames.get(name) : sentNames.has(name)) || attributes[name] === null) continue;
      kept.push([name, attributes[name]]);
      if (this.#checked?.includes(name) || sentNames.size >= REMEMBERED_MAX) continue;
      sentNames.set(name, isJudged);
      if (isJudged) this.#firstSenders.add(row);
    }
    return JSON.stringify({ uuid, attributes: Object.fromEntries(kept), isPart, isStored, since });
  }
}

/** Limits the number of kinds, and of names per kind, for a file in which every row has different ones. */
const REMEMBERED_MAX = 256;
