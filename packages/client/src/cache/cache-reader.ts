import { mapMembers } from "@concordat/json/portable";
import { type Entry, type EntryKind, type EntryKinds, KIND } from "@concordat/replica/portable";
import { DUPLICATES, WITHHELD } from "@concordat/replica/portable/internal";
import { decodeValue } from "../api/decode-value.js";
import type { FirstDefaults } from "../api/messages.js";
import { isWithheldFrom } from "../api/withheld-values.js";
import { setReadings } from "../change/counter-assignments.js";
import { decodeValues, entryWith } from "../change/prediction.js";
import { type Cache, type CachedEntry, treesOf } from "./cache.js";
import { KindStore } from "./kind-store.js";
import type { StoreTexts } from "./kind-texts.js";
import type { Pages } from "./pages.js";

/** Decodes entries, and keeps what a tab has learnt about each kind. It serves all states with the same layout. */
export class CacheReader {
  readonly #stores = new Map<string, KindStore>();

  constructor(
    readonly pages: Pages,
    private readonly kinds: EntryKinds,
    readonly areaAttribute: string,
    readonly storeTexts: StoreTexts,
    readonly defaults?: FirstDefaults,
  ) {}

  /** Returns `undefined` for a kind that the application does not declare. */
  storeOf(name: string): KindStore | undefined {
    const kind = this.kinds.byName.get(name);
    if (kind && !this.#stores.has(name))
      this.#stores.set(name, new KindStore(this.pages, kind, this.areaAttribute, this.decode, this.storeTexts));
    return this.#stores.get(name);
  }

  /** Releases the memory of the kinds that have no entries in `cache`. */
  retain(cache: Cache): void {
    for (const name of this.#stores.keys()) if (!treesOf(cache, name)) this.#stores.delete(name);
    if (cache.kinds.length === 0) this.pages.clear();
  }

  readonly decode = (row: CachedEntry): Entry => {
    const { area, createdAt, kind, modifiedAt = createdAt, uuid, version } = row;
    const declared = this.kinds.byName.get(kind);
    const entry = entryWith(
      {
        uuid,
        version,
        attributes: Object.assign(decodeValues(row.attributes), { [KIND]: kind, [this.areaAttribute]: area }),
        createdAt: { ts: createdAt[0], server: createdAt[1] },
        modifiedAt: { ts: modifiedAt[0], server: modifiedAt[1] },
      },
      row.withheld && declared && listWithheld(row, declared),
    );
    const duplicates = row.duplicates && mapMembers(row.duplicates, (values) => values.map(decodeValue));
    if (duplicates) DUPLICATES.set(entry, duplicates);
    const adjustments =
      row.adjustments &&
      mapMembers(row.adjustments, (adjustment, stored) => ({ adjustment, assignments: row.assignments?.[stored] }));
    setReadings(entry, declared, adjustments && new Map(Object.entries(adjustments)));
    return entry;
  };
}

/** Returns the `unread` of an entry, which has the page's attributes whose values the server has withheld. */
const listWithheld = (row: CachedEntry, { attributes }: EntryKind): Entry["unread"] =>
  Object.fromEntries(
    [...attributes.values()]
      .filter(({ rules, stored }) => isWithheldFrom(row, stored, rules))
      .map(({ stored }) => [stored, { merge: WITHHELD, versions: [] }]),
  );
