import { type Batch, GroupQueue, type Operation, type PendingCommit, StorageError } from "@concordat/storage";
import { commitParameters, commitStatement } from "./commit-statement.js";
import type { Parameter, Statement } from "./connection.js";
import type { ProjectEntries } from "./entry-projection.js";
import { entryParameters } from "./entry-table.js";
import { toStorageError } from "./medium-error.js";
import type { PlaceNames } from "./place.js";
import type { Writer } from "./writer.js";

/** Limits the size of a commit group, and therefore the server memory that one statement needs. */
const GROUP_BYTES_MAX = 8 << 20;

/** Groups the commits of one database, and writes each group with a single statement. */
export class CommitQueue {
  readonly #groups = new GroupQueue<Batch>(GROUP_BYTES_MAX, (group) => this.#write(group));
  #statement: Statement;
  #project: ProjectEntries | undefined;
  #settled = 0;

  constructor(
    private readonly writer: Writer,
    private readonly names: PlaceNames,
    private readonly id: number,
    private readonly name: string,
  ) {
    this.#statement = commitStatement(names, id, false);
  }

  /** Makes all later commits update the entry table too. */
  keepEntries(project: ProjectEntries): void {
    this.#project = project;
    this.#statement = commitStatement(this.names, this.id, true);
  }

  /**
   * The number of finished commit groups. A snapshot may be out of date if this count has increased since the snapshot
   * was taken.
   */
  get settled(): number {
    return this.#settled;
  }

  /** Queues a commit. `batch` is not copied. */
  commit(batch: Batch): Promise<void> {
    const bytes = batch.operations.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0);
    return this.#groups.commit(batch, bytes);
  }

  /** Resolves when all queued commits have resolved or rejected. */
  idle(): Promise<void> {
    return this.#groups.idle();
  }

  async #write(group: readonly PendingCommit<Batch>[]): Promise<void> {
    try {
      const operations = group.flatMap(({ batch }) => batch.operations);
      if (operations.length > 0) await this.writer.commit(this.#statement, this.#parameters(operations));
      else if (this.writer.broken !== undefined) throw this.writer.broken;
      this.#settled += 1;
      for (const { resolve } of group) resolve();
    } catch (error) {
      const { code, message, cause, isFinal } = toStorageError(error, `Cannot commit to database ${this.name}`);
      this.#settled += 1;
      for (const { reject } of group) reject(new StorageError(code, message, { cause, isFinal }));
    }
  }

  #parameters(operations: readonly Operation[]): readonly Parameter[] {
    const rows = commitParameters(operations);
    return this.#project === undefined ? rows : [...rows, ...entryParameters(this.#project(operations))];
  }
}
