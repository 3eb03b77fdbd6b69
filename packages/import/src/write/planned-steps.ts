import { BATCH_CHARACTERS_MAX, BATCH_ROWS_MAX, isDeferred } from "./import-request.js";
import { Spool, type SpoolOptions } from "./spool.js";
import type { Step } from "./write-row.js";

/** The steps of an import, from its comparison until they are written. */
export class PlannedSteps {
  readonly #steps: Spool<Step>;
  /** The index of the first step of each group. */
  readonly #starts: number[] = [];
  /** The first 48 bits of each step's UUID. */
  readonly #sortKeys: number[] = [];

  constructor(options: SpoolOptions) {
    this.#steps = new Spool(options);
  }

  get length(): number {
    return this.#steps.length;
  }

  /** Adds a group of steps, which may refer to each other. */
  add(group: readonly Step[]): void {
    if (group.length === 0) return;
    this.#starts.push(this.length);
    this.#steps.append(group);
    for (const { uuid } of group) this.#sortKeys.push(Number.parseInt(uuid.slice(0, 8) + uuid.slice(9, 13), 16));
  }

  /** Yields the steps of each transaction in the order of the file. A group is never divided. */
  inFileOrder(): Generator<Step[]> {
    return this.#inBatches(
      this.#starts.values().map((start, at) => {
        const end = this.#starts[at + 1] ?? this.length;
        return Array.from({ length: end - start }, (_, offset) => start + offset);
      }),
    );
  }

  /** Yields the steps of each transaction in the order of their UUIDs, in which the storage writes far fewer pages. */
  inUuidOrder(): Generator<Step[]> {
    const keys = this.#sortKeys;
    const order = Uint32Array.from(keys.keys()).sort((one, other) => (keys[one] as number) - (keys[other] as number));
    return this.#inBatches(order.values().map((index) => [index]));
  }

  close(): void {
    this.#steps.close();
  }

  *#inBatches(groups: Iterable<readonly number[]>): Generator<Step[]> {
    let [batch, size] = [[] as Step[], 0];
    for (const group of groups) {
      const steps = group.map((index) => this.#steps.at(index));
      const groupSize = group.reduce((sum, index) => sum + this.#steps.sizeAt(index), 0);
      const fits = batch.length + group.length <= BATCH_ROWS_MAX && size + groupSize <= BATCH_CHARACTERS_MAX;
      const [first] = batch;
      if (first && (!fits || isDeferred(first.row) !== isDeferred((steps[0] as Step).row))) {
        yield batch;
        [batch, size] = [[], 0];
      }
      for (const step of steps) batch.push(step);
      size += groupSize;
    }
    if (batch.length > 0) yield batch;
  }
}
