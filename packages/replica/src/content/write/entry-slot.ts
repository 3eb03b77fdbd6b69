import type { EntryState, Uuid } from "@concordat/crdt";
import { readEntryKind, readLostUuid } from "@concordat/protocol";
import type { Database } from "../../database/database.js";
import { type StoredEntry, storedEntryOf } from "../../database/rows.js";
import { partFor, stateOfRecord } from "../../database/stored-state.js";

/** What a batch writes under a uuid. */
export interface SlotWrite {
  /** `undefined` removes the entry. */
  readonly record: Uint8Array | undefined;
  /** The decoded record, or the part that corresponds to `before`. */
  state: EntryState | undefined;
  /** No other rows follow from a `plain` one. */
  readonly kind: "put" | "in place" | "plain";
}

/** What a batch knows of a uuid. States are decoded on demand. */
export class EntrySlot {
  readonly stored: (StoredEntry & { readonly kind: EntryState["kind"] }) | undefined;
  write: SlotWrite | undefined;
  /** The decoded `stored`, or only the part needed to merge `#partFor`. */
  #before: EntryState | undefined;
  #partFor: EntryState | undefined;

  /** @param value the stored row. */
  constructor(
    private readonly database: Database,
    value: Uint8Array | undefined,
  ) {
    if (value === undefined) return;
    const { sequence, record } = storedEntryOf(value);
    this.stored = { sequence, record, kind: readEntryKind(record) };
  }

  get before(): EntryState | undefined {
    if (this.stored) this.#before ??= stateOfRecord(this.database, this.stored.record);
    return this.#before;
  }

  /** With what the batch writes. Like `before`, possibly only a part. */
  get known(): EntryState | undefined {
    const { write } = this;
    if (write === undefined) return this.before;
    if (write.record) write.state ??= stateOfRecord(this.database, write.record);
    return write.state;
  }

  get current(): EntryState | undefined {
    if (this.#partFor) {
      this.#partFor = undefined;
      this.#before = undefined;
      if (this.write) this.write.state = undefined;
    }
    return this.known;
  }

  /** Like `current`, but may return only the part needed to merge `incoming`. */
  currentFor(incoming: EntryState): EntryState | undefined {
    if (this.stored && this.#before === undefined && this.write === undefined) {
      this.#before = partFor(this.database, this.stored.record, incoming);
      this.#partFor = this.#before && incoming;
    }
    return this.#partFor === incoming ? this.known : this.current;
  }

  /** The uuid that the entry has lost to an earlier creation. */
  get lostUuid(): Uuid | undefined {
    const record = this.write?.record ?? this.stored?.record;
    return record && readLostUuid(record);
  }
}
