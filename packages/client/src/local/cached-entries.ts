import { type Entry, KIND, type MemoryEntries, type Uuid } from "@concordat/replica/portable";
import type { LocalState } from "./local-state.js";
import { decodeValues, entryWith } from "./prediction.js";
import { type Bucket, bucketKeyOf, type CachedEntry, ENTRIES } from "./stored-rows.js";

/** The entries that the server has sent, indexed by kind. An entry is decoded when it is first used. */
export class CachedEntries implements MemoryEntries {
  readonly #decoded = new WeakMap<CachedEntry, Entry>();
  readonly #byKind = new Map<string, Map<Uuid, CachedEntry>>();

  constructor(private readonly state: LocalState) {
    for (const key of state.keys(ENTRIES)) this.noteChange(key);
  }

  get(uuid: Uuid): Entry | undefined {
    const row = typeof uuid === "string" ? this.state.bucket(bucketKeyOf(uuid))[uuid] : undefined;
    return row?.uuid === undefined ? undefined : this.#entryOf(row);
  }

  ofKind(kind: string): readonly Entry[] {
    return [...this.#rowsOf(kind).values()].map((row) => this.#entryOf(row));
  }

  /** Updates the index after a bucket has been replaced, and returns the old and new rows of the changed entries. */
  noteChange(key: string, before: Bucket = {}): CachedEntry[] {
    const after = this.state.bucket(key);
    for (const row of Object.values(before)) this.#rowsOf(row.kind).delete(row.uuid);
    for (const row of Object.values(after)) this.#rowsOf(row.kind).set(row.uuid, row);
    return [...Object.values(before), ...Object.values(after)].filter(
      ({ uuid }) => before[uuid]?.version !== after[uuid]?.version,
    );
  }

  #rowsOf(kind: string): Map<Uuid, CachedEntry> {
    if (!this.#byKind.has(kind)) this.#byKind.set(kind, new Map());
    return this.#byKind.get(kind) as Map<Uuid, CachedEntry>;
  }

  #entryOf(row: CachedEntry): Entry {
    const known = this.#decoded.get(row);
    if (known) return known;
    const { area, createdAt, kind, modifiedAt = createdAt, uuid, version } = row;
    const entry = entryWith({
      uuid,
      version,
      attributes: Object.assign(decodeValues(row.attributes), { [KIND]: kind, [this.state.head.areaAttribute]: area }),
      createdAt: { ts: createdAt[0], server: createdAt[1] },
      modifiedAt: { ts: modifiedAt[0], server: modifiedAt[1] },
    });
    this.#decoded.set(row, entry);
    return entry;
  }
}
