import type { Uuid } from "@concordat/crdt";

/** The writes that a test run has made to one entry. */
export interface WrittenEntry {
  /** Each write adds one unique marker to a set, and increments a counter. */
  readonly marks: string[];
  /** Every area that a writer has chosen for the entry. */
  readonly areas: Set<unknown>;
  /** Every parent that a writer has chosen for the entry. */
  readonly parents: Set<Uuid>;
  /** Whether several nodes may have created the entry, by `save` or under a fixed UUID. */
  isKeyed?: boolean;
  isDeleted?: boolean;
  /** Whether a disk was lost after the deletion, so that the deletion may have been lost too. */
  mayReturn?: boolean;
  /** Whether an operator has rejected a waiting write to the entry. */
  isRejected?: boolean;
}

/** Records every write in a test run, independently of the replicas, so that the final state can be verified. */
export class WriteLedger {
  readonly entries = new Map<Uuid, WrittenEntry>();
  /** The write markers that are allowed to be missing, because their entry was deleted or their only disk was lost. */
  readonly excused = new Set<string>();
  /**
   * Maps each write marker to the area in which it was written, for entries that several nodes may have created
   * (`isKeyed`).
   */
  readonly #areaOfMark = new Map<string, string>();
  /** Maps each site to all areas that it was ever allowed to read. */
  readonly #everRead = new Map<string, ReadonlySet<unknown>>();
  #marks = 0;

  newMark(): string {
    this.#marks += 1;
    return `M${this.#marks}x`;
  }

  of(uuid: Uuid): WrittenEntry {
    const entry = this.entries.get(uuid) ?? { marks: [], areas: new Set(), parents: new Set() };
    this.entries.set(uuid, entry);
    return entry;
  }

  noteKeyedWrite(uuid: Uuid, mark: string, area: string): void {
    Object.assign(this.of(uuid), { isKeyed: true }).marks.push(mark);
    this.#areaOfMark.set(mark, area);
  }

  /**
   * Records a deletion. `marks` lists the write markers that the deleting node has seen. Any other markers must be
   * preserved in a conflict.
   */
  noteDeletion(uuid: Uuid, marks: readonly string[]): void {
    this.of(uuid).isDeleted = true;
    for (const mark of marks) this.excused.add(mark);
  }

  /** @param surviving the write markers that still exist on other nodes when one node loses its data. */
  noteLoss(surviving: ReadonlySet<string>): void {
    for (const entry of this.entries.values()) {
      if (entry.isDeleted) entry.mayReturn = true;
      for (const mark of entry.marks) if (!surviving.has(mark)) this.excused.add(mark);
    }
  }

  noteReads(site: string, areas: readonly string[]): void {
    this.#everRead.set(site, new Set([...(this.#everRead.get(site) ?? []), ...areas]));
  }

  /**
   * Returns the write markers that `site` must never see, because they were never assigned to an area that it could
   * read.
   */
  secretsFor(site: string): string[] {
    const isRead = (area: unknown): boolean => this.#everRead.get(site)?.has(area) === true;
    return [...this.entries].flatMap(([uuid, { isKeyed, marks }]) => {
      if (isKeyed) return marks.filter((mark) => !isRead(this.#areaOfMark.get(mark)));
      return this.#areasOf(uuid, new Set()).some(isRead) ? [] : marks;
    });
  }

  /** Returns the areas that were chosen for the entry or for any of its possible ancestors. */
  #areasOf(uuid: Uuid, visited: Set<Uuid>): unknown[] {
    if (visited.has(uuid)) return [];
    visited.add(uuid);
    const { areas, parents } = this.of(uuid);
    return [...areas, ...[...parents].flatMap((parent) => this.#areasOf(parent, visited))];
  }
}
