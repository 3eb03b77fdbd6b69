import { type EntryState, sameBytes, sameCreation, type Uuid, uuidFromBytes } from "@concordat/crdt";
import type { DeclaredMerges } from "../../database/constraint-index.js";
import type { Database } from "../../database/database.js";
import { derivedKey, entryKey, togetherKey } from "../../database/key-space.js";
import { type UnitedRow, unitedRowOf } from "../../database/united-rows.js";
import { shownEntry } from "../../schema/kind/shown-state.js";
import { EntrySlot } from "./entry-slot.js";

/** What tells one creation of a uuid from another. */
export type Creation = Pick<EntryState, "uuid" | "createdAt" | "conflictOf">;

/** The entries that a batch has read, as they are with its writes. */
export class BatchEntries {
  protected readonly slots = new Map<Uuid, EntrySlot>();
  /** By uuid, if it was created more than once: where its later creations are stored. */
  protected readonly later = new Map<Uuid, Set<Uuid>>();
  /** The stored rows of uuids that may have been created more than once. */
  protected readonly united = new Map<Uuid, UnitedRow | undefined>();
  /** Uuids that an entry had as a later creation, and no longer has. */
  readonly #former = new Map<Uuid, Uuid>();

  constructor(readonly database: Database) {}

  /** Reads missing entries, with all other creations of their uuids. */
  async load(uuids: readonly Uuid[]): Promise<void> {
    await this.#loadStored(uuids);
    if (!this.database.hasUnited) return;
    const absent = uuids.filter((uuid) => this.slots.get(uuid)?.stored === undefined);
    for (const [uuid, row] of await this.#read(absent, derivedKey))
      if (row) this.#former.set(uuid, uuidFromBytes<Uuid>(row));
    await this.loadCreations(uuids.map((uuid) => this.nameOf(uuid)));
  }

  /** Like `load`, and returns a promise only where it has to wait. */
  loadOne(uuid: Uuid): Promise<void> | undefined {
    if (!this.database.hasUnited && this.slots.has(uuid)) return undefined;
    const { store, hasUnited } = this.database;
    if (!store.readNow || hasUnited) return this.load([uuid]);
    const value = store.readNow(entryKey(uuid), (buffer, length) => buffer?.slice(0, length));
    return value instanceof Promise ? value.then((read) => this.#take(uuid, read)) : this.#take(uuid, value);
  }

  /** Keeps what was staged during the read. */
  #take(uuid: Uuid, value: Uint8Array | undefined): undefined {
    if (!this.slots.has(uuid)) this.slots.set(uuid, new EntrySlot(this.database, value));
  }

  /** Reads what `held` and `add` need. */
  loadFor(states: readonly Creation[]): Promise<void> {
    return this.load(states.flatMap(({ uuid, conflictOf }) => (conflictOf ? [uuid, conflictOf] : [uuid])));
  }

  /** The state of the same creation, under whichever uuid it is stored. */
  held(creation: Creation): EntryState | undefined {
    return this.creationsOf(creation.conflictOf ?? creation.uuid).find((state) => sameCreation(state, creation));
  }

  /** All creations of a loaded uuid. */
  creationsOf(name: Uuid): EntryState[] {
    return this.placesOf(name).flatMap((uuid) => this.current(uuid) ?? []);
  }

  /** Where the creations of a loaded uuid are stored. */
  protected placesOf(name: Uuid): Uuid[] {
    return [name, ...[...(this.later.get(name) ?? [])].sort()];
  }

  /** A later creation of `name` is, or will be, stored under `uuid`. */
  protected noteLater(name: Uuid, uuid: Uuid): void {
    this.database.hasUnited = true;
    this.later.set(name, (this.later.get(name) ?? new Set()).add(uuid));
  }

  protected async loadCreations(names: readonly Uuid[]): Promise<void> {
    const missing = [...new Set(names)].filter((name) => !this.united.has(name));
    for (const [name, value] of await this.#read(missing, togetherKey)) {
      const row = value && unitedRowOf(value);
      this.united.set(name, row);
      for (const uuid of row?.later ?? []) this.noteLater(name, uuid);
    }
    await this.#loadStored(missing.flatMap((name) => this.placesOf(name)));
  }

  async #loadStored(uuids: readonly Uuid[]): Promise<void> {
    const missing = uuids.filter((uuid) => !this.slots.has(uuid));
    for (const [uuid, value] of await this.#read(missing, entryKey)) this.#take(uuid, value);
  }

  /** The rows of `uuids`, in one call. */
  async #read(uuids: readonly Uuid[], keyOf: (uuid: Uuid) => Uint8Array) {
    const values = uuids.length === 0 ? [] : await this.database.store.getMany(uuids.map(keyOf));
    return uuids.map((uuid, at) => [uuid, values[at]] as const);
  }

  /** The uuid under which readers know a loaded entry: its own, or the one that it lost to an earlier creation. */
  nameOf(uuid: Uuid): Uuid {
    return this.slots.get(uuid)?.lostUuid ?? this.#former.get(uuid) ?? uuid;
  }

  /** What readers see under a loaded uuid, including this batch's writes, with nothing hidden. */
  shown(uuid: Uuid): EntryState | undefined {
    const name = this.nameOf(uuid);
    return this.later.has(name) ? shownEntry(this.creationsOf(name), this.merges) : this.current(name);
  }

  /** The state of a loaded uuid, including this batch's writes. */
  current(uuid: Uuid): EntryState | undefined {
    return this.slots.get(uuid)?.current;
  }

  /** Whether exactly this record of a loaded uuid is stored. Decodes nothing. */
  holds(uuid: Uuid, record: Uint8Array): boolean {
    const slot = this.slots.get(uuid);
    return slot?.stored !== undefined && slot.write === undefined && sameBytes(slot.stored.record, record);
  }

  /**
   * Like `current`, but may return only the part needed to merge `incoming`; stage a merged part like a whole state.
   */
  currentFor(incoming: EntryState): EntryState | undefined {
    return this.slots.get(incoming.uuid)?.currentFor(incoming);
  }

  /** What readers will see of the entries that this batch writes; `undefined` for removed ones. */
  staged(): Map<Uuid, EntryState | undefined> {
    const states = new Map<Uuid, EntryState | undefined>();
    for (const [uuid, { write }] of this.slots) if (write) states.set(this.nameOf(uuid), this.shown(uuid));
    return states;
  }

  protected get merges(): DeclaredMerges {
    return this.database.index.constraints.merges;
  }
}
