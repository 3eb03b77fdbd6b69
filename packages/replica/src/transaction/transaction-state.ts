import { type ChangeId, type EntryState, parseUuid, type Uuid } from "@concordat/crdt";
import type { EntryLimits, ProtocolLimits } from "@concordat/protocol";
import { uuidArgument } from "../api/arguments.js";
import { copyOf } from "../api/copy-of.js";
import type { EntryKind } from "../api/entry-kinds.js";
import type { LiveSettings } from "../api/live-settings.js";
import type { CreateOptions } from "../api/transaction.js";
import { withOrigin } from "../areas/origin-notes.js";
import { parentRulesOf } from "../areas/parents.js";
import { ANY_CHANGE } from "../batch/change-flags.js";
import type { WriteBatch } from "../batch/write-batch.js";
import { masksAnything } from "../constraint/constraints.js";
import { type NameScope, nameScopeIn } from "../constraint/declared-names.js";
import { type Mask, masksOf, NO_MASK } from "../constraint/mask.js";
import type { ValueKey } from "../constraint/ruled-values.js";
import { placementOf } from "../database/area.js";
import type { Database } from "../database/database.js";
import type { RevertMark } from "../database/history-record.js";
import { QuerySource } from "../query/query-source.js";
import { WrittenEntries } from "../query/written-entries.js";
import { FamilyView } from "./family-view.js";
import { currentIn } from "./family-writes.js";
import { OrderedCalls } from "./ordered-calls.js";
import { WriteChanges } from "./write-changes.js";

export type EntryWork<T> = (state: EntryState | undefined, uuid: Uuid, mask: Mask) => T;

/** A result that is a promise only if the call has to wait. Such a call may also throw synchronously. */
export type Eventual<T> = T | Promise<T>;

export interface TransactionContext {
  readonly limits: ProtocolLimits;
  readonly live: () => LiveSettings;
  readonly entryLimits: () => EntryLimits;
  /** Returns the name of the attribute that stores an entry's area, if the cluster uses areas. */
  readonly area: () => string | undefined;
  /** Returns the kinds whose entries may move, or `undefined` if all may. */
  readonly movableKinds: () => ReadonlySet<string> | undefined;
}

/** The metadata that the history stores for one step of a revert, in addition to the step's changes. */
export interface RevertStep {
  /** The revert's ID, which is the ID of its first step. */
  readonly id: Uuid;
  /**
   * The markers to write, which flag transactions as undone or redone. On a site, each marker includes the area of the
   * history record that stores it.
   */
  readonly marks: readonly (RevertMark & { readonly area: string | undefined })[];
  /** The time at which each restored value was originally written, keyed by entry and then by `fieldKey`. */
  readonly origins: ReadonlyMap<Uuid, ReadonlyMap<string, number>>;
}

/** Holds the writes of a local transaction until `stageTransaction` validates them, and records what they change. */
export abstract class TransactionState extends QuerySource {
  readonly calls: OrderedCalls = new OrderedCalls(this);
  readonly database: Database;
  readonly area: string | undefined;
  readonly written: WrittenEntries;
  readonly changes = new WriteChanges();
  /**
   * The states that are written directly for one specific creation of a UUID. They are stored unchanged, without a size
   * check.
   */
  readonly creations = new Map<Uuid, EntryState>();
  /**
   * For each entry, the unique values that the transaction may write even though another entry already has them. These
   * values become hidden.
   */
  readonly lost = new Map<Uuid, Set<ValueKey>>();
  /**
   * The entries that a conflict resolution has changed. Their duplicate unique values become conflicts instead of
   * errors.
   */
  readonly settled = new Set<Uuid>();
  /**
   * The entries that are copies of existing data. They may exceed the size limit for writes, because merging can
   * enlarge an entry.
   */
  readonly adopted = new Set<Uuid>();
  /** The entries whose area the application has changed explicitly. */
  readonly movedByName = new Set<Uuid>();
  /** For each entry, the kind whose API was last used to write it. */
  readonly writers = new Map<Uuid, EntryKind | undefined>();
  /** The notes that the application stores in the same commit. */
  readonly localNotes = new Map<string, string | undefined>();
  /** The new list of losses, if the transaction has added a finding. */
  losses: WriteBatch["losses"];
  resolvesConflict = false;
  /**
   * Whether the caller can correct its writes. Only then are undeclared attributes and invalid edits rejected. A revert
   * or a device's queued transaction writes values that were accepted earlier.
   */
  isJudged = false;
  /** Whether the history records the transaction even if the history is off. */
  isAlwaysRecorded = false;
  /** Set if the caller has already copied the arguments of every write, which then need no second copy. */
  hasOwnArguments = false;
  revertStep: RevertStep | undefined;
  /** Whether the transaction has changed the area of an entry. */
  hasMoved = false;
  /** The entries that get stored values back, as from an export. */
  readonly putBack = new Set<Uuid>();
  #isAnnounced = false;
  /** Whether the transaction has deleted an entry, or changed the area of one. */
  #mayCascade = false;
  #family: FamilyView | undefined;

  constructor(
    readonly context: TransactionContext,
    readonly batch: WriteBatch,
    readonly changeId: ChangeId,
    /** The transaction's author, as recorded in the history. */
    readonly actor: string,
  ) {
    super();
    this.database = batch.database;
    this.area = context.area();
    this.written = new WrittenEntries(
      () => batch.staged(),
      this.constraints.merges,
      (uuid, state) => this.#prepareWrite(uuid, state),
    );
  }

  get wrote(): boolean {
    return this.written.size + this.creations.size > 0 || this.#isAnnounced;
  }

  /** Returns whether `isJudged` applies to the writes to an entry. */
  judges(uuid: Uuid): boolean {
    return this.isJudged && !this.adopted.has(uuid) && !this.putBack.has(uuid);
  }

  get nameScope(): NameScope {
    return nameScopeIn(this.database, this.area, this.context.live());
  }

  /** Makes the transaction advance the version vector even if it changes no entry, so that partners pull. */
  announce(): void {
    this.#isAnnounced = true;
  }

  /** Returns an argument of a write as it is now. The caller may change the argument while the write waits. */
  own<T>(argument: T): T {
    return this.hasOwnArguments ? argument : copyOf(argument);
  }

  get hasRemoteReads(): boolean {
    return !this.database.store.readNow && !this.batch.failsInHoles;
  }

  get placesChildren(): boolean {
    return this.area !== undefined && parentRulesOf(this.database).size > 0;
  }

  /** Overlaps the reads of waiting calls, which matters for a storage on another machine. */
  prefetch([first, second]: readonly unknown[]): void {
    const given = typeof first === "string" ? first : (second as CreateOptions | undefined)?.uuid;
    const uuid = typeof given === "string" ? parseUuid(given) : undefined;
    if (uuid === undefined) return;
    // If the read fails, the call repeats it and reports the error.
    this.batch.loadOne(uuid)?.catch(() => undefined);
  }

  /** Writes a state for one specific creation of a UUID. See `creations`. */
  protected writeCreation(state: EntryState): void {
    this.creations.set(state.uuid, state);
    this.changes.all = ANY_CHANGE;
  }

  /** The view is created by the first read after a deletion or a move, so that other transactions pay nothing. */
  protected get familyView(): FamilyView | undefined {
    if (this.#mayCascade && parentRulesOf(this.database).size > 0) this.#family ??= new FamilyView(this);
    return this.#family;
  }

  /**
   * Loads an entry, and then runs `work` on it synchronously, so that concurrent operations on one entry do not
   * overwrite each other. Returns a promise only if it has to wait.
   *
   * @param isMasked whether `work` needs to know which committed values are hidden, which takes two extra reads.
   */
  protected operation<T>(given: Uuid, work: EntryWork<Eventual<T>>, isMasked = false): Eventual<T> {
    const { batch, calls } = this;
    calls.observeCall();
    const uuid = uuidArgument(given);
    const loading = batch.loadOne(uuid);
    const isHiding = isMasked && masksAnything(this.constraints);
    if (!loading && !isHiding) {
      const name = batch.nameOf(uuid);
      return work(this.written.get(name) ?? batch.visible(uuid), name, NO_MASK);
    }
    return calls.run(async () => {
      if (loading) await loading;
      const { database } = this;
      const [mask = NO_MASK] = isHiding ? await masksOf(database, database.store, [currentIn(this, uuid)]) : [];
      return work(currentIn(this, uuid), batch.nameOf(uuid), mask);
    });
  }

  /** Observes each state that the transaction is about to write, and adds the origin to an entry that moves. */
  #prepareWrite(uuid: Uuid, given: EntryState): EntryState {
    const { batch } = this;
    const original = batch.visible(uuid);
    const previous = this.written.get(uuid);
    batch.budget?.addWritten(original, previous, given);
    this.#family?.markStale(uuid);
    this.#mayCascade ||= given.kind === "tombstone";
    const before = previous ?? original;
    const state = before ? this.#observeMove(uuid, before, given) : given;
    this.changes.observe(this, uuid, before, state);
    return state;
  }

  #observeMove(uuid: Uuid, before: EntryState, state: EntryState): EntryState {
    const { area, batch, changeId } = this;
    if (area === undefined || state.attributes.get(area)?.register?.changeId !== changeId) return state;
    this.hasMoved ||= placementOf(before, area).area !== placementOf(state, area).area;
    this.#mayCascade ||= this.hasMoved;
    // `stageTransaction` adds the origins to an entry with several creations.
    const [only, other] = batch.creationsOf(uuid);
    return only && !other ? withOrigin(this.database, state, only, area) : state;
  }
}
