import type { Json } from "@concordat/json";
import { attributesToJson } from "@concordat/json";
import type { Entry, Replica, ReplicaStatus, Uuid } from "@concordat/replica";
import { valueAt } from "./cells.js";
import { uuidOfText } from "./derived-uuid.js";
import { EntryRules } from "./entry-rules.js";
import type { ImportRow } from "./import-request.js";
import { looseText, textOf } from "./print.js";

/** What follows from the key of a list: which entries a row may mean, and the uuid of a new one. */
export class RowKey {
  /** Whether no two entries of any kind or area have the same value. */
  readonly isUnique: boolean;
  readonly #status: Pick<ReplicaStatus, "domainUuid" | "site">;
  readonly #rules: EntryRules;
  /** At a whole node with sites, the attribute with the area. */
  readonly #area: string | undefined;

  /**
   * @param column `undefined` if each row is its own key
   * @param isRemembered whether an earlier list has named it, and neither this one nor a rule does
   */
  constructor(
    replica: Replica,
    readonly column: string | undefined,
    readonly isRemembered = false,
  ) {
    this.isUnique = column !== undefined && replica.schema[column]?.unique === true;
    this.#status = replica.status();
    this.#area = replica.status().partners.find(({ site }) => site)?.site?.attribute;
    this.#rules = new EntryRules(replica);
  }

  /** `undefined` for a row with a uuid, or with an empty cell there. */
  valueIn({ isDerived, attributes }: ImportRow): Json | undefined {
    return isDerived && this.column !== undefined ? valueAt(attributes, this.column) : undefined;
  }

  /** As `looseText` has the value of an entry. */
  textIn({ attributes }: Entry): string | undefined {
    const { column = "" } = this;
    const value = attributes[column];
    const isPlain = typeof value === "string" || Number.isSafeInteger(value);
    return isPlain ? String(value) : looseText(valueAt(attributesToJson(attributes), column));
  }

  /** Of a row that has a value. */
  finds(row: ImportRow, entry: Entry | undefined): boolean {
    if (entry === undefined || this.textIn(entry) !== looseText(this.valueIn(row))) return false;
    return this.isUnique || this.isNear(row, entry);
  }

  /** Each kind, and each area of a site, may count from 1. */
  isNear(row: ImportRow, { attributes }: Entry): boolean {
    const [{ kind = null }, { site }] = [row.attributes, this.#status];
    if (kind !== null && kind !== attributes.kind && this.#rules.kindOf(row.attributes)) return false;
    const area = this.#areaOf(row);
    const name = site?.attribute ?? this.#area;
    return name === undefined || (site === undefined && area === undefined) || area === attributes[name];
  }

  /** What the node notes the entry of a row under: it follows from the value, or else from the row. */
  nameOf(row: ImportRow): Uuid {
    const value = this.valueIn(row);
    return value === undefined ? row.uuid : uuidOfText(`${this.column}\n${textOf(value)}\n0`);
  }

  /**
   * That of a new entry: equal on all nodes, and another one in another domain, area, kind or list.
   *
   * @param times how often the value was given before
   */
  uuidOf(row: ImportRow, times = 0): Uuid {
    const [value, { attributes }] = [this.valueIn(row), row];
    if (value === undefined) return row.uuid;
    const list = [this.#status.domainUuid, this.#areaOf(row), attributes.kind, Object.keys(attributes).sort()];
    return uuidOfText(JSON.stringify([list, this.column, looseText(value), times]));
  }

  /** Two sites that import one list without a key make an entry each, in their own areas. */
  atSite(row: ImportRow): ImportRow {
    const { site } = this.#status;
    if (site === undefined || !row.isDerived || (row.attributes[site.attribute] ?? null) !== null) return row;
    const uuid = row.uuid.slice(0, 24) + uuidOfText(`${site.writes[0]}\n${row.uuid}`).slice(24);
    return { ...row, uuid: uuid as Uuid, former: [...(row.former ?? []), row.uuid] };
  }

  #areaOf({ attributes }: ImportRow): Json | undefined {
    const { site } = this.#status;
    return attributes[site?.attribute ?? this.#area ?? "area"] ?? site?.writes[0];
  }
}
