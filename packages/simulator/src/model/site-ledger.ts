import { type EntryState, elementBytes, type Uuid, uuidToBytes } from "@concordat/crdt";
import { readValue } from "@concordat/protocol";
import type { Entry } from "@concordat/replica";
import type { StoredRecord } from "../disk/stored-states.js";
import { areaOfSite, type SiteRights } from "./site-rights.js";

/**
 * Counts how many writes of one type were started, and how many were acknowledged. After a crash, the outcome of the
 * unacknowledged writes is unknown.
 */
export interface Tally {
  begun: number;
  acknowledged: number;
}

/** The writes that were made to one item. */
export interface WrittenItem {
  readonly deletions: Tally;
  readonly counts: Tally;
  /** The tags added by acknowledged writes, including the entry's creation. Tags are never removed. */
  readonly tags: number[];
  /** Every area that a writer has tried to assign to the item. */
  readonly areas: Set<unknown>;
  /** Every parent that a writer has tried to assign to the item. */
  readonly parents: Set<Uuid>;
  /** Whether an operator has rejected writes to the item, or restored the item after it was deleted. */
  isOverruled: boolean;
  /** Whether a disk was lost after a deletion began, so that the deletion may have been lost with it. */
  mayReturn: boolean;
}

/**
 * Records the writes of a run with sites, and checks the final state against them. It does not use version vectors,
 * because a site's version vector does not show which entries the site holds.
 */
export class SiteLedger {
  readonly #items = new Map<Uuid, WrittenItem>();
  /** Every tag that a writer has tried to add. */
  readonly #begunTags = new Set<number>();
  /** The tags that no surviving disk contained after a disk was lost. */
  readonly #excusedTags = new Set<number>();
  /** The keys of the stock entries whose write was acknowledged, and that must therefore exist. */
  readonly #stock = new Set<string>();
  /** Whether stock entries may be missing because a disk was lost, an import was undone or a write was rejected. */
  mayLackStock = false;

  constructor(
    private readonly rights: SiteRights,
    private readonly cascades: boolean,
  ) {}

  get acknowledged(): number {
    const counts = [...this.#items.values()].map(
      ({ counts, deletions, tags }) => counts.acknowledged + deletions.acknowledged + tags.length,
    );
    return counts.reduce((sum, count) => sum + count, this.#stock.size);
  }

  /** Returns `undefined` for an entry that is not an item. */
  item(uuid: string): WrittenItem | undefined {
    return this.#items.get(uuid as Uuid);
  }

  addItem(uuid: Uuid): WrittenItem {
    const [deletions, counts] = [
      { begun: 0, acknowledged: 0 },
      { begun: 0, acknowledged: 0 },
    ];
    const item = {
      deletions,
      counts,
      tags: [],
      areas: new Set(),
      parents: new Set<Uuid>(),
      isOverruled: false,
      mayReturn: false,
    };
    this.#items.set(uuid, item);
    return item;
  }

  /** Records that `write` adds `tag` to the item. */
  async tagged(item: WrittenItem, tag: number, write: () => Promise<unknown>): Promise<void> {
    this.#begunTags.add(tag);
    await write();
    item.tags.push(tag);
  }

  noteStock(area: string, sku: string): void {
    this.#stock.add(`${area} ${sku}`);
  }

  /** Allows a write to be missing if none of the surviving `disks` holds it. */
  noteLoss(disks: readonly (readonly EntryState[])[]): void {
    const surviving = new Set(disks.flat().flatMap(tagsIn));
    for (const tag of this.#begunTags) if (!surviving.has(tag)) this.#excusedTags.add(tag);
    for (const item of this.#items.values()) item.mayReturn ||= item.deletions.begun > 0;
    this.mayLackStock = true;
  }

  /**
   * Describes the first acknowledged write that is missing from a full node's final `entries`.
   *
   * @param hasLosses whether disks may have been lost. `CounterLedger` then checks the increments.
   */
  lostIn(entries: readonly Entry[], hasLosses: boolean): string | undefined {
    const shown = new Map(entries.map(({ uuid, attributes }) => [uuid, attributes]));
    for (const [uuid, { counts, deletions, isOverruled, mayReturn, tags }] of this.#items) {
      const attributes = shown.get(uuid);
      if (isOverruled || (attributes === undefined && this.mayBeDeleted(uuid))) continue;
      if (attributes && deletions.acknowledged > 0 && !mayReturn)
        return `Entry ${uuid} was deleted, but has reappeared.`;
      const present = (attributes?.tags ?? []) as readonly number[];
      const lost = tags.find((tag) => !present.includes(tag) && !this.#excusedTags.has(tag));
      if (lost !== undefined) return `Entry ${uuid} ${attributes ? "lacks" : "is gone with"} the write ${lost}.`;
      const hits = Number(attributes?.hits ?? 0);
      if (!hasLosses && hits < counts.acknowledged)
        return `The counter in entry ${uuid} is ${hits} after ${counts.acknowledged} increments.`;
    }
    const keys = new Set(entries.map(({ attributes: { area, sku } }) => `${area} ${sku}`));
    const missing = this.mayLackStock ? undefined : [...this.#stock].find((key) => !keys.has(key));
    return missing && `The stock entry "${missing}" is missing.`;
  }

  /**
   * Describes a counter that is higher than the number of increments. That is a violation even after a disk was lost.
   */
  countedTwiceIn(entries: readonly Entry[]): string | undefined {
    for (const { uuid, attributes } of entries) {
      const item = this.#items.get(uuid);
      // A restored entry can coexist with its original if the deletion was lost with a disk.
      if (item && !item.isOverruled && Number(attributes.hits ?? 0) > item.counts.begun)
        return `The counter in entry ${uuid} is ${attributes.hits} after ${item.counts.begun} increments.`;
    }
    return undefined;
  }

  /** Whether the entry may have been deleted, either directly or by a cascade. */
  mayBeDeleted(uuid: string): boolean {
    const item = this.item(uuid);
    if (item === undefined) return true;
    const family = this.cascades ? this.#withAncestors(item) : [item];
    return family.some(({ deletions, isOverruled }) => deletions.begun > 0 || isOverruled);
  }

  /**
   * Describes a leaked entry in a site's stored `states`: an entry that was never assigned to any area that the site
   * could read.
   */
  leakIn(site: number, states: readonly EntryState[]): string | undefined {
    for (const state of states) {
      const uuid = state.conflictOf ?? state.uuid;
      const item = this.#items.get(uuid);
      const isRead = (area: unknown): boolean => this.rights.hasEverRead(site, area);
      const label = state.attributes.get("label")?.register?.value;
      const isAllowed = item ? this.#wasIn(item, isRead) : label === undefined || isRead(areaOfLabel(readValue(label)));
      if (!isAllowed) return `Site ${site} holds ${uuid}, which was never in its areas.`;
    }
    return undefined;
  }

  /** Describes a history record at a site that belongs to another area, or that mentions an entry in another area. */
  leakInRecords(site: number, records: readonly StoredRecord[]): string | undefined {
    const isRead = (area: unknown): boolean => this.rights.hasEverRead(site, area);
    const foreignItems = [...this.#items].filter(([, item]) => !this.#wasIn(item, isRead)).map(([uuid]) => uuid);
    const foreignAreas = this.rights.sites.map(areaOfSite).filter((area) => !isRead(area));
    for (const { state, bytes } of records) {
      // After its permissions change, a site keeps an empty tombstone for each history record from its former areas.
      if (state.attributes.size === 0 && this.rights.hasLostArea(site)) continue;
      const area = state.attributes.get("area")?.register?.value;
      if (area === undefined || !isRead(readValue(area)))
        return `Site ${site} holds the record ${state.uuid}, which is not in its areas.`;
      const text = binaryText(bytes);
      const leaked =
        foreignItems.find((uuid) => text.includes(binaryText(uuidToBytes(uuid)))) ??
        foreignAreas.find((other) => text.includes(labelFor(other, 0).slice(0, -1)));
      if (leaked) return `Site ${site} holds the record ${state.uuid}, which mentions ${leaked}.`;
    }
    return undefined;
  }

  #wasIn(item: WrittenItem, isArea: (area: unknown) => boolean): boolean {
    return this.#withAncestors(item).some(({ areas }) => [...areas].some(isArea));
  }

  #withAncestors(item: WrittenItem): WrittenItem[] {
    const family = new Set([item]);
    for (const { parents } of family) for (const parent of parents) family.add(this.#items.get(parent) as WrittenItem);
    return [...family];
  }
}

/** Returns a label for a stock entry. The label includes the area for which it is written. */
export const labelFor = (area: string, number: number): string => `${area}: ${number}`;

export const areaOfLabel = (label: unknown): string | undefined => String(label).split(":")[0];

const binaryText = (bytes: Uint8Array): string => Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");

const tagsIn = ({ attributes }: EntryState): unknown[] =>
  [...(attributes.get("tags")?.set?.elements.keys() ?? [])].map((key) => readValue(elementBytes(key)));
