import { type Clock, type Entry, type Replica, ReplicaError, type Uuid } from "@concordat/replica";
import { type EntryKind, Mutex } from "@concordat/replica/portable";
import { type FeedCursor, feedCursorOf } from "@concordat/replica/sync";
import { busy } from "../request/sync-problem.js";
import { keyOfPart, type Layout, type PartName, partOf } from "../request/user-rights.js";
import { Part } from "./part.js";

/** A cached part (one kind's entries in one area) is unloaded if no request has used it for this long. */
const IDLE_MS_MAX = 300_000;

/**
 * After a part (one kind's entries in one area) fails to fit in memory, it is not loaded again for this long, so that
 * retries are cheap.
 */
const TOO_LARGE_MS = 10_000;

/**
 * A large part (one kind's entries in one area) is loaded in pages, so that other requests can be served in between.
 */
const PAGE_ENTRIES = 500;

interface Slot {
  readonly key: string;
  readonly part: Part;
  loaded: Promise<void> | undefined;
  users: number;
  usedAtMs: number;
}

/** The cached parts (each holds one kind's entries in one area) that a request is using. */
export interface Lease {
  readonly parts: readonly Part[];
  /** Returns whether the cached parts are still being kept up to date. */
  isValid(): boolean;
  release(): void;
}

export interface CacheContext {
  readonly replica: Replica;
  readonly clock: Clock;
  readonly bytesMax: number;
  readonly layout: () => Layout;
  readonly onError: (error: unknown) => void;
}

type KindQueries = Readonly<Record<string, Pick<Replica, "query">>>;

/**
 * An in-memory cache of the parts (each holds one kind's entries in one area) that clients are using. A single change
 * feed keeps all of them up to date.
 */
export class PartCache {
  /** The cache slots, least recently used first. */
  readonly #slots = new Map<string, Slot>();
  readonly #slotByEntry = new Map<Uuid, Slot>();
  readonly #tooLargeUntilMs = new Map<string, number>();
  /**
   * Entries are read and applied to the cache under this lock, so that an entry's older state never replaces a newer
   * state.
   */
  readonly #mutex = new Mutex();
  #feed: FeedCursor;
  #layout: Layout | undefined;
  #bytes = 0;
  #isFollowing = false;

  constructor(private readonly context: CacheContext) {
    this.#feed = feedCursorOf(context.replica);
    this.#feed.closing.addEventListener("abort", () => this.#dropAll());
    void this.#unloadIdle();
  }

  /**
   * Loads the named parts, and brings them up to date with everything that has been committed so far.
   *
   * @throws SyncProblem `server_busy` if they do not fit into memory.
   */
  async lease(names: readonly PartName[]): Promise<Lease> {
    for (;;) {
      const layout = this.context.layout();
      if (this.#layout?.kinds !== layout.kinds || this.#layout.areaAttribute !== layout.areaAttribute) this.#dropAll();
      this.#layout = layout;
      const nowMs = this.context.clock.monotonicMs();
      if (names.some((name) => (this.#tooLargeUntilMs.get(keyOfPart(name)) ?? nowMs) > nowMs)) throw tooLarge();
      const slots = names.filter(([, kind]) => layout.kinds.byName.has(kind)).map((name) => this.#slotOf(name, layout));
      for (const slot of slots) this.#use(slot, 1);
      const lease = {
        parts: slots.map(({ part }) => part),
        isValid: () => slots.every((slot) => this.#has(slot)),
        release: () => {
          for (const slot of slots.splice(0)) this.#use(slot, -1);
        },
      };
      try {
        for (const slot of slots) {
          slot.loaded ??= this.#load(slot, layout);
          await slot.loaded;
        }
        await this.#catchUp();
      } catch (error) {
        lease.release();
        throw error;
      }
      if (!this.#isFollowing) void this.#follow();
      if (lease.isValid()) return lease;
      lease.release();
    }
  }

  #slotOf(name: PartName, { kinds }: Layout): Slot {
    const key = keyOfPart(name);
    const known = this.#slots.get(key);
    if (known) return known;
    const part = new Part(name[0], kinds.byName.get(name[1]) as EntryKind);
    const slot = { key, part, loaded: undefined, users: 0, usedAtMs: 0 };
    // The change feed is not followed while the cache is empty, so restart from its current position.
    if (this.#slots.size === 0 && !this.#isFollowing) this.#feed = feedCursorOf(this.context.replica);
    this.#slots.set(key, slot);
    this.#bytes += part.bytes;
    return slot;
  }

  #has(slot: Slot): boolean {
    return this.#slots.get(slot.key) === slot;
  }

  #use(slot: Slot, change: number): void {
    slot.users += change;
    slot.usedAtMs = this.context.clock.monotonicMs();
    if (this.#has(slot) && this.#slots.delete(slot.key)) this.#slots.set(slot.key, slot);
  }

  /**
   * Loads the entries of a cached part. Entries that are added to the part during loading arrive through the change
   * feed.
   */
  async #load(slot: Slot, { areaAttribute }: Layout): Promise<void> {
    const { replica } = this.context;
    const { area, kind } = slot.part;
    // A child kind might not declare the area attribute that its entries inherit. In that case, all entries of the kind
    // have to be read.
    const declared = kind.byStored.get(areaAttribute)?.name;
    const options = { where: declared === undefined ? {} : { [declared]: { eq: area } }, limit: PAGE_ENTRIES };
    const readPage = async (after: string | undefined): Promise<string | undefined> => {
      const queries = (replica as Replica & { readonly kinds: KindQueries }).kinds[kind.name];
      const { entries = [], next } = (await queries?.query({ ...options, after })) ?? {};
      const uuids = entries.map(({ uuid }) => uuid);
      for (const entry of await replica.getMany(uuids))
        if (entry && this.#slotFor(entry) === slot) this.#place(entry.uuid, entry);
      this.#keepWithinLimit(slot);
      return next;
    };
    try {
      let after: string | undefined;
      do after = await this.#mutex.run(() => readPage(after));
      while (after !== undefined && this.#has(slot));
      slot.part.complete();
    } catch (error) {
      this.#drop(slot);
      throw error;
    }
  }

  async #catchUp(): Promise<void> {
    if (this.#feed.closing.aborted) throw new ReplicaError("closed", "The replica is closed.");
    await this.#mutex.run(async () => {
      if (this.#feed.isAtEnd) return;
      for await (const changes of this.#feed.read()) {
        for (const change of changes) {
          if (change.kind === "reset") this.#dropAll();
          else this.#place(change.uuid, change.kind === "put" ? change.entry : undefined);
        }
        this.#keepWithinLimit();
      }
    });
  }

  /**
   * Applies the change feed in the background while any part is cached. Applying a change wakes the waiting requests.
   */
  async #follow(): Promise<void> {
    this.#isFollowing = true;
    try {
      for (await this.#feed.news(); this.#slots.size > 0; await this.#feed.news()) await this.#catchUp();
    } catch (error) {
      if (!this.#feed.closing.aborted) this.context.onError(error);
      this.#dropAll();
    }
    this.#isFollowing = false;
  }

  #slotFor({ attributes }: Entry): Slot | undefined {
    const name = this.#layout && partOf(attributes, this.#layout);
    return name && this.#slots.get(keyOfPart(name));
  }

  #place(uuid: Uuid, entry: Entry | undefined): void {
    const set = ({ part }: Slot, value: Entry | undefined): void => {
      this.#bytes -= part.bytes;
      part.set(uuid, value);
      this.#bytes += part.bytes;
    };
    const [from, to] = [this.#slotByEntry.get(uuid), entry && this.#slotFor(entry)];
    if (from && from !== to) set(from, undefined);
    if (to) set(to, entry);
    if (to) this.#slotByEntry.set(uuid, to);
    else this.#slotByEntry.delete(uuid);
  }

  /**
   * Unloads unused parts until the cache is within its size limit. If that is not enough, it evicts the part that is
   * being loaded, or else the largest part.
   */
  #keepWithinLimit(loading?: Slot): void {
    const isFull = (): boolean => this.#bytes > this.context.bytesMax;
    for (const slot of this.#slots.values()) {
      if (!isFull()) return;
      if (slot.users === 0) this.#drop(slot);
    }
    while (isFull()) {
      const largest = [...this.#slots.values()].reduce((one, other) =>
        other.part.bytes > one.part.bytes ? other : one,
      );
      const slot = loading && this.#has(loading) ? loading : largest;
      const message = `The entries that clients are using exceed ${this.context.bytesMax} bytes. Raise limits.cacheBytesMax, or use smaller areas.`;
      this.context.onError(new RangeError(message));
      this.#tooLargeUntilMs.set(slot.key, this.context.clock.monotonicMs() + TOO_LARGE_MS);
      this.#drop(slot);
    }
  }

  async #unloadIdle(): Promise<void> {
    const { clock } = this.context;
    const { closing } = this.#feed;
    while (!closing.aborted) {
      await clock.sleep(IDLE_MS_MAX / 5, closing, true);
      const nowMs = clock.monotonicMs();
      for (const slot of this.#slots.values())
        if (slot.users === 0 && nowMs - slot.usedAtMs > IDLE_MS_MAX) this.#drop(slot);
      for (const [key, untilMs] of this.#tooLargeUntilMs) if (untilMs <= nowMs) this.#tooLargeUntilMs.delete(key);
    }
  }

  #dropAll(): void {
    for (const slot of [...this.#slots.values()]) this.#drop(slot);
  }

  #drop(slot: Slot): void {
    if (!this.#has(slot)) return;
    this.#slots.delete(slot.key);
    this.#bytes -= slot.part.bytes;
    for (const uuid of slot.part.uuids) this.#slotByEntry.delete(uuid);
    slot.part.changed.notify();
  }
}

const tooLarge = () => busy("memory for entries");
