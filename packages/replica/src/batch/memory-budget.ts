import type { AttributeState, EntryState } from "@concordat/crdt";
import { ReplicaError } from "../api/replica-error.js";
import type { Constraints } from "../database/constraint-index.js";
import { heapLimitBytes } from "../runtime/system-ports.js";

const MIB = 2 ** 20;

/** The budget on the smallest supported heap. Most transactions stay far below it, and never ask for the heap's size. */
const BUDGET_BYTES_MIN = 128 * MIB;

/**
 * The heap memory that each part of an entry needs until the commit, as measured on Node.js 20. A part that merges
 * separately costs far more than a value inside a JSON document, because it has a change ID.
 */
const HEAP_BYTES = { loaded: 300, written: 600, attribute: 250, mapKey: 280, setElement: 140, indexRow: 550 } as const;

/**
 * The cost of one byte of a record, which lies outside the heap. Node.js gives the heap at most half of a machine's
 * memory, so such a byte counts half. A commit holds four or five copies of each record that it writes.
 */
const BYTE_COST = { held: 0.5, committed: 2.25 } as const;

/** The usual size limit of an entry. */
const ENTRY_BYTES = 4 * MIB;

/**
 * Estimates the memory that one local transaction holds, and rejects the transaction before that memory runs out. The
 * budget is a little less than half of the heap's limit. The costliest step is free, so that even the largest entry
 * remains writable.
 *
 * Every `add…` method throws ReplicaError `entry_too_large` once the budget has been exceeded.
 */
export class MemoryBudget {
  /** The estimate for the entries that the transaction has loaded and written. */
  #heldBytes = 0;
  /** The estimate for the commit. Each validation of the transaction computes it again. */
  #commitBytes = 0;
  #largestStepBytes = 0;
  #bytesMax: number | undefined;
  #error: ReplicaError | undefined;

  constructor(private readonly constraints: Constraints) {}

  get bytes(): number {
    return this.#heldBytes + this.#commitBytes;
  }

  /** Returns how many of `count` entries can be read at once, although their sizes are unknown. */
  readableAmong(count: number): number {
    const fitting = (bytesMax: number): number => Math.floor((bytesMax - this.bytes) / (BYTE_COST.held * ENTRY_BYTES));
    return count <= fitting(BUDGET_BYTES_MIN) ? count : Math.min(count, Math.max(fitting(this.#limit()), 8));
  }

  addLoaded(recordBytes: number): void {
    this.#addHeld(HEAP_BYTES.loaded + BYTE_COST.held * recordBytes);
  }

  addDecoded({ attributes }: EntryState): void {
    let bytes = 0;
    for (const state of attributes.values()) bytes += heapBytesOf(state);
    this.#addHeld(bytes);
  }

  /**
   * Adds the difference between two writes of one entry.
   *
   * @param original the entry before the transaction.
   * @param previous the result of the transaction's previous write to the entry.
   */
  addWritten(original: EntryState | undefined, previous: EntryState | undefined, written: EntryState): void {
    let bytes = previous ? 0 : HEAP_BYTES.written;
    const isDeleted = written.kind === "tombstone" && (previous ?? original)?.kind === "live";
    for (const [name, state] of written.attributes) {
      const stored = original?.attributes.get(name);
      const replaced = previous?.attributes.get(name) ?? stored;
      if (state !== replaced && state !== stored) bytes += this.#costOfChange(name, stored, state);
      if (state !== replaced && replaced && replaced !== stored) bytes -= this.#costOfChange(name, stored, replaced);
      if (isDeleted && stored && this.#isIndexed(name)) bytes += HEAP_BYTES.indexRow * valueCountOf(stored);
    }
    this.#addHeld(bytes);
  }

  /** Starts the estimate for the commit. It also throws if the caller has caught an earlier error. */
  beginCommit(): void {
    this.#commitBytes = 0;
    this.expectUnexceeded();
  }

  addCommitted(recordBytes: number): void {
    this.#commitBytes += BYTE_COST.committed * recordBytes;
    this.#check(BYTE_COST.committed * recordBytes);
  }

  expectUnexceeded(): void {
    if (this.#error) throw this.#error;
  }

  #costOfChange(name: string, stored: AttributeState | undefined, state: AttributeState): number {
    const hasParts = state.set !== undefined || state.map !== undefined;
    const partBytes = hasParts
      ? Math.max(0, heapBytesOf(state) - (stored ? heapBytesOf(stored) : HEAP_BYTES.attribute))
      : 0;
    const bytes =
      (stored ? 0 : HEAP_BYTES.attribute) + partBytes + BYTE_COST.held * (state.register?.value?.length ?? 0);
    if (!this.#isIndexed(name)) return bytes;
    // A removed element stays in its set until the purge, so only additions change the count.
    const rows = stored ? 2 + Math.abs(valueCountOf(state) - valueCountOf(stored)) : valueCountOf(state);
    return bytes + HEAP_BYTES.indexRow * rows;
  }

  #isIndexed(name: string): boolean {
    const { named, ruling, schema } = this.constraints;
    return named.has(name) && (ruling.has(name) || Boolean(schema[name]?.index || schema[name]?.ordered));
  }

  #addHeld(bytes: number): void {
    this.#heldBytes += bytes;
    this.#check(bytes);
  }

  #check(stepBytes: number): void {
    if (stepBytes > this.#largestStepBytes) this.#largestStepBytes = stepBytes;
    const bytes = this.bytes - this.#largestStepBytes;
    if (bytes > BUDGET_BYTES_MIN && bytes > this.#limit()) this.#error ??= tooLarge(this.#limit());
    if (this.#error) throw this.#error;
  }

  #limit(): number {
    this.#bytesMax ??= Math.max(BUDGET_BYTES_MIN, heapLimitBytes() / 2 - 64 * MIB);
    return this.#bytesMax;
  }
}

const heapBytesOf = ({ map, set }: AttributeState): number =>
  HEAP_BYTES.attribute + HEAP_BYTES.mapKey * (map?.keys.size ?? 0) + HEAP_BYTES.setElement * (set?.elements.size ?? 0);

const valueCountOf = ({ set }: AttributeState): number => set?.elements.size ?? 1;

const tooLarge = (bytesMax: number): ReplicaError =>
  new ReplicaError(
    "entry_too_large",
    `Transaction rolled back: it needs more than the ${Math.round(bytesMax / MIB)} MiB of memory that this node allows for one transaction. Split it into several transactions, or raise --max-old-space-size if the machine has enough memory. To delete or move an entry with very many children, first delete those children, or give them a new parent, in batches.`,
  );
