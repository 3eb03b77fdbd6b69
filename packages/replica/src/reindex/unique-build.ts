import { StorageError } from "@concordat/storage";
import { isColumnOf } from "../api/column.js";
import { type EntryKinds, nameInKind } from "../api/entry-kinds.js";
import { ReplicaError } from "../api/replica-error.js";
import { parentRuleFor } from "../areas/parents.js";
import { allows } from "../database/damage-state.js";
import type { ReplicaContext } from "../database/replica-context.js";

export interface BuildContext extends Pick<ReplicaContext, "database" | "log"> {
  readonly entryKinds: EntryKinds | undefined;
  readonly rules: "own" | "domain";
}

/** The error that ended an index build, and its message. */
export interface BuildFailure {
  readonly problem: string;
  readonly error: unknown;
}

interface Waiting {
  readonly kinds: readonly string[];
  readonly writes: { readonly resolve: () => void; readonly reject: (error: Error) => void }[];
}

/**
 * Delays the writes that could violate one of the application's unique constraints while its index is incomplete. The
 * writes must wait before they take the write lock, because the build needs that lock too.
 */
export class UniqueBuild {
  #waiting: Waiting | undefined;

  /** @param failure returns the reason why the build has failed, until a retry succeeds. */
  constructor(
    private readonly context: BuildContext,
    private readonly failure: () => BuildFailure | undefined,
  ) {}

  /**
   * Returns a promise that a write must await, or `undefined` if it can start now. The promise rejects with
   * `not_indexed` if the build fails, or with `store_io` if an I/O error was the cause.
   *
   * @param kind is `undefined` for a write that may change any kind.
   */
  delayOf(kind: string | undefined): Promise<void> | undefined {
    const { constraints, rows } = this.context.database().index;
    if (this.#waiting === undefined && constraints.former === undefined && rows === "whole") return undefined;
    // The build has stopped, and the write will be rejected.
    if (!allows(this.context.database(), "write")) return undefined;
    const kinds = this.#waiting?.kinds ?? this.#incompleteKinds();
    if (kind === undefined ? kinds.length === 0 : !this.#withAncestors(kinds).has(kind)) return undefined;
    const failure = this.failure();
    if (failure !== undefined) return Promise.reject(buildFailed(kinds, failure));
    if (this.#waiting === undefined) {
      this.#waiting = { kinds, writes: [] };
      const message = `Transactions and writes to ${kinds.join(", ")} wait until a new unique index is complete.`;
      this.context.log.info("unique_index_awaited", message, { kinds });
    }
    const { writes } = this.#waiting;
    return new Promise((resolve, reject) => writes.push({ resolve, reject }));
  }

  /** Resumes the waiting writes in their order, or rejects them if the build has failed. */
  release(failure?: BuildFailure): void {
    const { kinds = [], writes = [] } = this.#waiting ?? {};
    this.#waiting = undefined;
    for (const { resolve, reject } of writes)
      if (failure === undefined) resolve();
      else reject(buildFailed(kinds, failure));
  }

  /** Adds the kinds that `kinds` belong to. Moving a parent changes its children's area, which a key may include. */
  #withAncestors(kinds: readonly string[]): ReadonlySet<string> {
    const database = this.context.database();
    const names = new Set(kinds);
    for (const name of names) {
      const kind = database.index.constraints.declared.byName.get(name);
      const rule = parentRuleFor(database, name);
      const parent = rule && kind?.targets.get(nameInKind(kind, rule.attribute));
      if (parent !== undefined) names.add(parent);
    }
    return names;
  }

  #incompleteKinds(): string[] {
    const { constraints, rows } = this.context.database().index;
    const { entryKinds, former } = constraints;
    // Kinds from the shared schema are built online, because one operator's change must not stop every node's writes.
    if (entryKinds === undefined || (this.context.rules === "domain" && entryKinds !== this.context.entryKinds))
      return [];
    const lacksAll = rows !== "whole" && this.failure() !== undefined;
    const isIncomplete = (column: string): boolean =>
      isColumnOf("unique", column) && (lacksAll || former?.changed.has(column) === true);
    return [...entryKinds.byName.values()]
      .filter(({ attributes }) => [...attributes.values()].some(({ columns }) => columns.some(isIncomplete)))
      .map(({ name }) => name);
  }
}

const buildFailed = (kinds: readonly string[], { problem, error }: BuildFailure): Error => {
  // Only this code tells the application to reopen the storage. Until it does, every retry of the build may fail.
  if (error instanceof StorageError && error.code === "store_io") return error;
  return new ReplicaError(
    "not_indexed",
    `Nothing was written, because the unique index of ${kinds.join(", ")} could not be built. Correct the cause, or open the replica without the constraint. Cause: ${problem}`,
    { cause: error },
  );
};
