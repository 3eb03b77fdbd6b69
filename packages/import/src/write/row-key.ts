import type { Json } from "@concordat/json";
import { attributesToJson } from "@concordat/json";
import { areaAttributeOf, type Entry, type Replica, type ReplicaStatus, type Uuid } from "@concordat/replica";
import { valueAt } from "./cells.js";
import { uuidOfText } from "./derived-uuid.js";
import { EntryRules } from "./entry-rules.js";
import type { ImportRow } from "./import-request.js";
import { looseText, textOf } from "./print.js";

/** The key of an imported file. It determines which entries a row may match, and the UUID of a new entry. */
export class RowKey {
  /** Whether the key is unique across all kinds and areas. */
  readonly isUnique: boolean;
  readonly #status: Pick<ReplicaStatus, "domainUuid" | "site">;
  readonly #rules: EntryRules;
  /** The attribute that holds the area, if the cluster has sites. */
  readonly #area: string | undefined;

  /**
   * @param column the key column, or `undefined` if each row is identified by all of its values
   * @param isRemembered whether the key comes from an earlier import rather than from this request or the schema
   */
  constructor(
    replica: Replica,
    readonly column: string | undefined,
    readonly isRemembered = false,
  ) {
    this.isUnique = column !== undefined && replica.schema[column]?.unique === true;
    this.#status = replica.status();
    this.#area = areaAttributeOf(replica);
    this.#rules = new EntryRules(replica);
  }

  /** Returns a row's key value, or `undefined` if the row has a UUID or its key cell is empty. */
  valueIn({ isDerived, attributes }: ImportRow): Json | undefined {
    return isDerived && this.column !== undefined ? valueAt(attributes, this.column) : undefined;
  }

  /** Returns an entry's key value in the form that `looseText` produces. */
  textIn({ attributes }: Entry): string | undefined {
    const { column = "" } = this;
    const value = attributes[column];
    const isPlain = typeof value === "string" || Number.isSafeInteger(value);
    return isPlain ? String(value) : looseText(valueAt(attributesToJson(attributes), column));
  }

  /** Returns whether a row with a key value matches the entry. */
  finds(row: ImportRow, entry: Entry | undefined): boolean {
    if (entry === undefined || this.textIn(entry) !== looseText(this.valueIn(row))) return false;
    return this.isUnique || this.isNear(row, entry);
  }

  /**
   * Returns whether a row and an entry have the same kind and area. Each kind and each area may number its entries from
   * 1.
   */
  isNear(row: ImportRow, { attributes }: Entry): boolean {
    const { kind = null } = row.attributes;
    const { site } = this.#status;
    if (kind !== null && kind !== attributes.kind && this.#rules.kindOf(row.attributes)) return false;
    const area = this.#areaOf(row);
    return this.#area === undefined || (site === undefined && area === undefined) || area === attributes[this.#area];
  }

  /**
   * Returns the name under which the node records a row's entry. It is derived from the key value, or else from the
   * whole row.
   */
  nameOf(row: ImportRow): Uuid {
    const value = this.valueIn(row);
    if (value === undefined) return row.uuid;
    // The same key in another area means another entry, even if that entry has been deleted.
    const area = this.#area === undefined || this.isUnique ? undefined : this.#areaOf(row);
    return uuidOfText(`${this.column}\n${textOf(value)}\n0${area === undefined ? "" : `\n${textOf(area)}`}`);
  }

  /**
   * Derives the UUID for a new entry. It is the same on all nodes, but differs by domain, area, kind and set of
   * columns.
   *
   * @param times how many other entries have had this key value before
   */
  uuidOf(row: ImportRow, times = 0): Uuid {
    const value = this.valueIn(row);
    const { attributes } = row;
    if (value === undefined) return row.uuid;
    const list = [this.#status.domainUuid, this.#areaOf(row), attributes.kind, Object.keys(attributes).sort()];
    return uuidOfText(JSON.stringify([list, this.column, looseText(value), times]));
  }

  /**
   * Makes a derived UUID specific to this site, so that two sites importing the same keyless file each create an entry
   * in their own area.
   */
  atSite(row: ImportRow): ImportRow {
    const { site } = this.#status;
    if (site === undefined || !row.isDerived || (row.attributes[site.attribute] ?? null) !== null) return row;
    const uuid = row.uuid.slice(0, 24) + uuidOfText(`${site.writes[0]}\n${row.uuid}`).slice(24);
    return { ...row, uuid: uuid as Uuid, former: [...(row.former ?? []), row.uuid] };
  }

  #areaOf({ attributes }: ImportRow): Json | undefined {
    const { site } = this.#status;
    return attributes[this.#area ?? "area"] ?? site?.writes[0];
  }
}
