import type { AttributeState, EntryState } from "@concordat/crdt";
import { ReplicaError } from "../api/replica-error.js";
import type { Constraints } from "../database/constraint-index.js";
import { heapLimitBytes } from "../runtime/system-ports.js";

const MIB = 2 ** 20;

/**
 * The budget on the smallest supported heap. Most transactions stay far below it, and never ask for the heap's size.
 */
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
  #bytes = 0;
  /** The share of `#bytes` that is for the commit. Each validation of the transaction computes it again. */
  #commitBytes = 0;
  #largestStepBytes = 0;
  #bytesMax: number | undefined;
  #error: ReplicaError | undefined;

  constructor(private readonly constraints: Constraints) {}

  get bytes(): number {
    return this.#bytes;
  }

  /** Returns how many of `count` entries can be read at once, although their sizes are unknown. */
  readableAmong(count: number): number {
    const fitting = (bytesMax: number): number => Math.floor((bytesMax - this.#bytes) / (BYTE_COST.held * ENTRY_BYTES));
    return count <= fitting(BUDGET_BYTES_MIN) ? count : Math.min(count, Math.max(fitting(this.#limit()), 8));
  }

  addLoaded(recordBytes: number): void {
    this.#add(HEAP_BYTES.loaded + BYTE_COST.held * recordBytes);
  }

  addDecoded({ attributes }: EntryState): void {
    let bytes = HEAP_BYTES.attribute * attributes.size;
    for (const state of attributes.values()) if (state.set || state.map) bytes += partBytesOf(state);
    this.#add(bytes);
  }

  /**
   * Adds the difference between two writes of one entry.
   *
   * @param original the entry before the transaction.
   * @param previous the result of the transaction's previous write to the entry.
   */
  addWritten(original: EntryState | undefined, previous: EntryState | undefined, written: EntryState): void {
    const paidBytes = previous ? this.#costOfWrite(original, previous) : 0;
    this.#add(this.#costOfWrite(original, written) - paidBytes);
  }

  /** Starts the estimate for the commit. It also throws if the caller has caught an earlier error. */
  beginCommit(): void {
    this.#bytes -= this.#commitBytes;
    this.#commitBytes = 0;
    this.expectUnexceeded();
  }

  addCommitted(recordBytes: number): void {
    this.#commitBytes += BYTE_COST.committed * recordBytes;
    this.#add(BYTE_COST.committed * recordBytes);
  }

  expectUnexceeded(): void {
    if (this.#error) throw this.#error;
  }

  /** This runs for every attribute of every write, so a register needs no further call. */
  #costOfWrite(original: EntryState | undefined, written: EntryState): number {
    const { named, ruling, schema } = this.constraints;
    const isDeleted = written.kind === "tombstone" && original?.kind === "live";
    let bytes: number = HEAP_BYTES.written;
    for (const [name, state] of written.attributes) {
      const stored = original?.attributes.get(name);
      if (state === stored && !isDeleted) continue;
      if (state !== stored) {
        bytes += (stored ? 0 : HEAP_BYTES.attribute) + BYTE_COST.held * (state.register?.value?.length ?? 0);
        if (state.set || state.map) bytes += Math.max(0, partBytesOf(state) - (stored ? partBytesOf(stored) : 0));
      }
      if (named.has(name) && (ruling.has(name) || schema[name]?.index || schema[name]?.ordered)) {
        const count = state.set?.elements.size ?? 1;
        const storedCount = stored?.set?.elements.size ?? 1;
        let rows = isDeleted && stored ? storedCount : 0;
        // A removed element stays in its set until the purge, so only additions change the count.
        if (state !== stored) rows += stored ? 2 + Math.abs(count - storedCount) : count;
        bytes += HEAP_BYTES.indexRow * rows;
      }
    }
    return bytes;
  }

  #add(stepBytes: number): void {
    this.#bytes += stepBytes;
    if (stepBytes > this.#largestStepBytes) this.#largestStepBytes = stepBytes;
    const bytes = this.#bytes - this.#largestStepBytes;
    if (bytes > BUDGET_BYTES_MIN && bytes > this.#limit()) this.#error ??= tooLarge(this.#limit());
    if (this.#error) throw this.#error;
  }

  #limit(): number {
    this.#bytesMax ??= Math.max(BUDGET_BYTES_MIN, heapLimitBytes() / 2 - 64 * MIB);
    return this.#bytesMax;
  }
}

const partBytesOf = ({ map, set }: AttributeState): number =>
  HEAP_BYTES.mapKey * (map?.keys.size ?? 0) + HEAP_BYTES.setElement * (set?.elements.size ?? 0);

const tooLarge = (bytesMax: number): ReplicaError =>
  new ReplicaError(
    "entry_too_large",
    `Transaction rolled back: it needs more than the ${Math.round(bytesMax / MIB)} MiB of memory that this node allows for one transaction. Split it into several transactions, or raise --max-old-space-size if the machine has enough memory. To delete or move an entry with very many children, first delete those children, or give them a new parent, in batches.`,
  );
