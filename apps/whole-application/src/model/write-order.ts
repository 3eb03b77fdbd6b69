import type { Scalar } from "./row.js";
import type { Write } from "./write.js";

/** A value that a transaction has given to a register, a map key or a set element. */
export interface Assignment {
  /** The transaction, which keeps its identity when a client resends it. */
  readonly writes: readonly Write[];
  readonly author: string;
  readonly uuid: string;
  /** A set element is named like `tags.urgent`, and has the value `present`. */
  readonly field: string;
  readonly value: Scalar | undefined;
}

export const attributeOf = (field: string): string => field.split(".")[0] as string;

/** Returns the fields and set elements that a write assigns, each with its new value. */
export const assignedBy = ({
  addedTags,
  fields,
  removedTags,
}: Pick<Write, "addedTags" | "fields" | "removedTags">): (readonly [string, Scalar | undefined])[] => [
  ...Object.entries(fields),
  ...addedTags.map((tag) => [`tags.${tag}`, "present"] as const),
  ...removedTags.map((tag) => [`tags.${tag}`, undefined] as const),
];

/** Records all edits in the order of their first execution, even if the executing node has been lost since. */
export class WriteOrder {
  readonly assignments: Assignment[] = [];
  /** The transactions that a lost node has executed first. */
  readonly lost = new Set<readonly Write[]>();
  /** The transactions that a client has sent again without a confirmation. */
  readonly unanswered = new Set<readonly Write[]>();
  /** The entries whose counter somebody has counted. A node reports an increment that is resent after a count. */
  readonly counted = new Set<string>();
  /** For each transaction, the number of assignments up to and including its own. */
  readonly #ends = new Map<readonly Write[], number>();

  has(writes: readonly Write[]): boolean {
    return this.#ends.has(writes);
  }

  /** Records an execution. Only the first execution of a transaction counts. */
  execute(writes: readonly Write[], author: string): void {
    if (this.has(writes)) return;
    for (const write of writes.filter(({ isCondition, op }) => op === "modify" && !isCondition)) {
      for (const [field, value] of assignedBy(write))
        this.assignments.push({ writes, author, uuid: write.uuid, field, value });
      if (write.count !== undefined) this.counted.add(write.uuid);
    }
    this.#ends.set(writes, this.assignments.length);
  }

  /** Returns the assignments that have followed the first execution of a transaction. */
  after(writes: readonly Write[]): Assignment[] {
    return this.assignments.slice(this.#ends.get(writes) ?? this.assignments.length);
  }

  /** Returns whether a user's resend may have met another party's write that was not a confirmed resend. */
  isUnproven(user: string, uuid: string, attribute: string): boolean {
    if (attribute === "points") return this.counted.has(uuid);
    const written = this.assignments.filter((one) => one.uuid === uuid && attributeOf(one.field) === attribute);
    const hasUnanswered = written.some(({ writes }) => this.unanswered.has(writes));
    const deletions = [...this.#ends.keys()].filter((writes) =>
      writes.some((one) => one.op === "delete" && one.uuid === uuid),
    );
    const resent = [...deletions, ...written.filter(({ author }) => author === user).map(({ writes }) => writes)];
    const isNew = (other: Assignment): boolean =>
      !this.lost.has(other.writes) && resent.some((writes) => this.after(writes).includes(other));
    return written.some((other) => other.author !== user && (hasUnanswered || isNew(other)));
  }

  /** Returns the last assignment to each field. */
  latest(): Assignment[] {
    return [...new Map(this.assignments.map((one) => [`${one.uuid} ${one.field}`, one])).values()];
  }
}
