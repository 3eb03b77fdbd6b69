import type { ChangeId, MergeKind, Ruv, ServerUuid, Uuid, Value } from "@concordat/crdt";
import { Exemptions } from "./exemptions.js";
import { Restamps } from "./restamps.js";
import { Rewrites } from "./rewrites.js";

/**
 * A change, as recorded at the time of the write. The checks derive the expected content from these records alone, and
 * share no code with the merge implementation.
 */
export interface RecordedChange {
  readonly ts: number;
  readonly server: ServerUuid;
  readonly node: number;
  operations: readonly RecordedOperation[];
  /** The status is `unknown` if the process ended or the disk failed before the writer got a result. */
  status: "acknowledged" | "unknown" | "refused";
  /**
   * Whether the change is allowed to be permanently missing from a replica. That is the case if the change was never
   * acknowledged, if the only disk that had it was lost or rolled back, or if an operator discarded it.
   */
  mayBeMissing: boolean;
  /**
   * Whether the change was acknowledged before its disk was lost. If so, a replica whose version vector covers the
   * change must still have the change.
   */
  isWholeIfCovered?: boolean;
  /** The server UUID to which the change moved when its timestamp was corrected, unless it may have been lost. */
  restampedAs?: ServerUuid | undefined;
  /** The changes that the writer had seen, if they were recorded. */
  readonly before?: Knowledge;
}

/** The changes that a node has at one moment. */
export interface Knowledge {
  readonly ruv: Ruv;
  /**
   * Changes that the node has, but that its version vector does not cover yet. An interrupted pull leaves such changes
   * behind, and may have applied each of them to only some of the affected entries. Each change is listed under both
   * `nameOfChange` and `nameInCreation`.
   */
  readonly early: ReadonlySet<string>;
}

/** Returns the last 8 bytes of a UUID. These bytes are the same in a server UUID and in all of its writer UUIDs. */
export const nodeKeyOf = (server: ServerUuid): string => server.slice(-17);

export const nameOfChange = ({ ts, server }: Pick<RecordedChange, "ts" | "server">): string => `${ts} by ${server}`;

export const isLater = (left: ChangeId, right: ChangeId): boolean =>
  left.ts > right.ts || (left.ts === right.ts && left.server > right.server);

/** Returns whether `ruv` covers `change`. */
export const claims = (ruv: Ruv, { server, ts }: ChangeId): boolean => (ruv.get(server)?.seen ?? 0) >= ts;

export const nameInCreation = (change: Pick<RecordedChange, "ts" | "server">, creation: Creation): string =>
  `${nameOfChange(change)} in ${nameOfCreation(creation)}`;

/**
 * Returns whether the writer of `later` had seen `earlier`. If `creation` is given, the writer must have seen the
 * change applied to that instance of the entry. A server has always seen its own changes.
 */
export const isKnownTo = (
  later: RecordedChange,
  earlier: Pick<RecordedChange, "ts" | "server">,
  creation?: Creation,
): boolean =>
  (later.server === earlier.server && later.ts > earlier.ts) ||
  (later.before?.ruv.get(earlier.server)?.seen ?? 0) >= earlier.ts ||
  later.before?.early.has(creation ? nameInCreation(earlier, creation) : nameOfChange(earlier)) === true;

export type RecordedOperation =
  | { readonly kind: "create"; readonly creation: Creation }
  | { readonly kind: "delete"; readonly creation: Creation }
  | { readonly kind: "restore"; readonly creation: Creation }
  | { readonly kind: "attribute"; readonly creation: Creation; readonly attribute: string; readonly effect: Effect };

/**
 * Identifies one instance of an entry by the change ID that created it, because a UUID can be created more than once.
 */
export interface Creation {
  readonly uuid: Uuid;
  readonly ts: number;
  readonly server: ServerUuid;
}

export type Effect =
  /**
   * `isSame` means that the attribute already had this value, possibly under another merge type that this write
   * replaces. `isDefault` marks a default that a creation has stored, which loses to every other write.
   */
  | {
      readonly kind: "register";
      readonly value: Value | undefined;
      readonly isSame?: boolean;
      readonly isDefault?: boolean;
    }
  /**
   * `isSame` means that the write adds an element that was already visible. The element is stored again only if it was
   * part of a register's value.
   */
  | {
      readonly kind: "set";
      readonly present: readonly Value[];
      readonly absent: readonly Value[];
      readonly isSame?: boolean;
    }
  | { readonly kind: "map"; readonly values: Readonly<Record<string, Value>>; readonly removed: readonly string[] }
  /**
   * `isStart` marks the initial value of a counter in a recreated entry, which is stored as a register. If there are
   * several, the newest one wins. `isRemoval` marks the removal of a counter, which may empty that register.
   * `isCount` marks a count, which replaces the initial values if they are in conflict.
   */
  | {
      readonly kind: "counter";
      readonly amount: number;
      readonly isStart?: boolean;
      readonly isRemoval?: boolean;
      readonly isCount?: boolean;
    }
  /** The effect of the write is unknown to the recorder. */
  | { readonly kind: "untold" };

export const nameOfCreation = ({ uuid, ts, server }: Creation): string => `${uuid} of ${ts} by ${server}`;

export interface AttributeOperation {
  readonly change: RecordedChange;
  readonly effect: Effect;
}

export interface CreationHistory {
  readonly creation: Creation;
  readonly creates: RecordedChange[];
  readonly deletes: RecordedChange[];
  readonly restores: RecordedChange[];
  readonly attributes: Map<string, AttributeOperation[]>;
}

/** Returns the restores of a creation whose writers had seen `deletion`. */
export const restoresUndoing = (deletion: RecordedChange, { creation, restores }: CreationHistory): RecordedChange[] =>
  restores.filter((restore) => isKnownTo(restore, deletion, creation));

export class History {
  readonly exemptions = new Exemptions();
  readonly restamps = new Restamps();
  readonly rewrites = new Rewrites();
  /** The entries that contain a change from either branch of a fork, or a change that healing has moved. */
  readonly forkedEntries = new Set<string>();
  /** The servers that wrote in another domain, whose content was then merged into this domain. */
  readonly joinedServers = new Set<ServerUuid>();
  readonly changes: RecordedChange[] = [];
  readonly creations = new Map<string, CreationHistory>();
  /** The changes whose writer has not received a result yet. */
  readonly pending = new Set<RecordedChange>();
  /**
   * Maps each node key to a timestamp. That node's later changes, under any of its writer UUIDs, were forked.
   */
  readonly #forked = new Map<string, number>();
  /**
   * The writer whose history was forked by a memory snapshot. The checks allow lost or duplicated changes only if this
   * is set.
   */
  forkedWriter: ServerUuid | undefined;
  /** Whether a node has reported the fork, or a difference that the fork has left. */
  isForkReported = false;

  /**
   * The number of recoveries that have not finished. After a crash, a recovery may have created an entry that was never
   * recorded.
   */
  untoldCopies = 0;

  creationsOf(uuid: string): CreationHistory[] {
    return [...this.creations.values()].filter(({ creation }) => creation.uuid === uuid);
  }

  /** Whether a fork or a timestamp correction has given some changes new IDs. */
  get hasNewIds(): boolean {
    return this.hasForks || this.restamps.entries.size > 0;
  }

  get hasForks(): boolean {
    return this.#forked.size > 0;
  }

  /** Records a change that a replica may have, although no writer reported it. */
  allow(change: RecordedChange): void {
    this.#note(change);
  }

  add(change: RecordedChange): void {
    const isForked = this.isForked(change);
    change.mayBeMissing ||= change.status !== "acknowledged" || isForked || this.restamps.has(change);
    if (isForked) this.#addForkedEntries(change);
    this.changes.push(change);
    if (change.status !== "refused") this.#note(change);
  }

  #note(change: RecordedChange): void {
    change.operations = lastingOperations(change.operations);
    for (const operation of change.operations) {
      const of = this.#of(operation.creation);
      if (operation.kind === "create") of.creates.push(change);
      else if (operation.kind === "delete") of.deletes.push(change);
      else if (operation.kind === "restore") of.restores.push(change);
      else {
        const all = of.attributes.get(operation.attribute) ?? [];
        all.push({ change, effect: operation.effect });
        of.attributes.set(operation.attribute, all);
      }
    }
  }

  /** Records that the node's process ended, so that the outcome of its pending changes stays unknown. */
  processEnded(node: number): void {
    this.#leaveUnknown((change) => change.node === node);
  }

  /** Marks the outcome of the server's pending changes as unknown, even if a caller receives a result later. */
  serverLost(server: ServerUuid): void {
    this.#leaveUnknown((change) => change.server === server);
  }

  #leaveUnknown(isMeant: (change: RecordedChange) => boolean): void {
    for (const change of this.pending) {
      if (!isMeant(change)) continue;
      this.pending.delete(change);
      this.add(change);
    }
  }

  /**
   * Records that the history of `server` has forked. Its changes after `afterMicros` exist in two versions, or reappear
   * under another server UUID.
   */
  fork(server: ServerUuid, afterMicros: number): void {
    const key = nodeKeyOf(server);
    this.#forked.set(key, Math.min(afterMicros, this.#forked.get(key) ?? afterMicros));
    for (const change of this.changes) {
      if (!this.isForked(change)) continue;
      change.mayBeMissing = true;
      change.isWholeIfCovered = false;
      this.#addForkedEntries(change);
    }
  }

  #addForkedEntries({ operations }: RecordedChange): void {
    for (const { creation } of operations) this.forkedEntries.add(creation.uuid);
  }

  /** Records that a machine resumed from a memory snapshot, and continues to write as `writer`. */
  forkFromMemory(writer: ServerUuid, afterMicros: number): void {
    this.forkedWriter = writer;
    this.fork(writer, afterMicros);
  }

  /**
   * Returns the time of the newest change by `writer` in `ruv`. If there is none, it uses an earlier writer of the same
   * node.
   */
  lastChangeOf(writer: ServerUuid, ruv: Ruv): number {
    const own = [...ruv].filter(([server]) => nodeKeyOf(server) === nodeKeyOf(writer));
    return ruv.get(writer)?.seen ?? Math.max(0, ...own.map(([, { seen }]) => seen));
  }

  isForked({ server, ts }: { readonly server: ServerUuid; readonly ts: number }): boolean {
    return ts > (this.#forked.get(nodeKeyOf(server)) ?? Number.POSITIVE_INFINITY);
  }

  #of(creation: Creation): CreationHistory {
    const name = nameOfCreation(creation);
    const known = this.creations.get(name);
    if (known) return known;
    const made: CreationHistory = { creation, creates: [], deletes: [], restores: [], attributes: new Map() };
    this.creations.set(name, made);
    return made;
  }
}

/** Filters out the operations on any entry that the same change later recreated. */
const lastingOperations = (operations: readonly RecordedOperation[]): readonly RecordedOperation[] => {
  const begun = new Map<string, number>();
  for (const [at, { kind, creation }] of operations.entries())
    if (kind === "create") begun.set(nameOfCreation(creation), at);
  return operations.filter(({ creation }, at) => at >= (begun.get(nameOfCreation(creation)) ?? 0));
};

export const kindsWritten = (operations: readonly AttributeOperation[]): ReadonlySet<MergeKind | "untold"> =>
  new Set(operations.map(({ effect }) => effect.kind));

/** Returns whether `effect` changes anything. A replica does not rewrite a value that it already has. */
export const changesAnything = (effect: Effect): boolean => {
  switch (effect.kind) {
    case "register":
      return !effect.isSame;
    case "set":
      return effect.present.length + effect.absent.length > 0;
    case "map":
      return Object.keys(effect.values).length + effect.removed.length > 0;
    case "counter":
      return effect.amount !== 0;
    case "untold":
      return false;
  }
};

/** Returns the operations of a change that have an effect which its other operations cannot have cancelled. */
export const effectiveOperations = ({ operations }: RecordedChange): RecordedOperation[] =>
  operations.filter((one) => {
    const others = operations.filter((other) => other !== one && other.creation.uuid === one.creation.uuid);
    if (one.kind === "create") return others.every(({ kind }) => kind !== "delete");
    return others.length === 0 && (one.kind !== "attribute" || changesAnything(one.effect));
  });
