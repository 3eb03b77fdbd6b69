import { keyOfPart, type PartName } from "@concordat/client/protocol";
import type { Clock, Uuid } from "@concordat/replica";
import type { EntryKind } from "@concordat/replica/portable";
import type { Layout } from "../request/layout.js";
import { busy, type SyncProblem } from "../request/sync-problem.js";
import type { EncodedEntry } from "./encode-entry.js";
import type { EntryTexts } from "./entry-texts.js";
import type { Lessor, Slot } from "./lease.js";
import { type Item, Part } from "./part.js";
import type { Subscriber } from "./subscriptions/subscriber.js";
import type { SubscriptionCache } from "./subscriptions/subscription-cache.js";

/**
 * A cached part (one kind's entries in one area) is unloaded if no request has used it for this long. A part with files
 * stays until its memory is needed, because loading it reads every file.
 */
const IDLE_MS_MAX = 300_000;

/**
 * After a part (one kind's entries in one area) fails to fit in memory, it is not loaded again for this long, so that
 * retries are cheap.
 */
const TOO_LARGE_MS = 10_000;

export interface MemoryContext {
  readonly clock: Clock;
  readonly bytesMax: number;
  readonly onError: (error: unknown) => void;
}

/** Holds the cached parts, and keeps the parts, the subscriptions and the entries' JSON within one memory limit. */
export class CacheMemory implements Lessor {
  /** The cache slots, least recently used first. */
  readonly #slots = new Map<string, Slot>();
  readonly #slotByEntry = new Map<Uuid, Slot>();
  /** The keys are those of parts, which contain "\0", and the IDs of users with too many subscribed entries. */
  readonly #tooLargeUntilMs = new Map<string, number>();
  #bytes = 0;
  #hasReportedFull = false;

  constructor(
    private readonly context: MemoryContext,
    readonly texts: EntryTexts,
    private readonly subscriptions: SubscriptionCache,
    /** Returns the kinds whose parts depend on the parts of `kind`, and must be unloaded with them. */
    private readonly followersOf: (kind: string) => readonly string[],
  ) {}

  get isEmpty(): boolean {
    return this.#slots.size === 0 && this.subscriptions.isEmpty;
  }

  bytesMax(): number {
    return this.context.bytesMax;
  }

  has(slot: Slot): boolean {
    return this.#slots.get(slot.part.key) === slot;
  }

  findSlot(name: PartName): Slot | undefined {
    return this.#slots.get(keyOfPart(name));
  }

  slotOfEntry(uuid: Uuid): Slot | undefined {
    return this.#slotByEntry.get(uuid);
  }

  /** Returns the slot of a part, and adds an empty slot if the part is not cached. */
  slotOf(name: PartName, { kinds }: Layout): Slot {
    const known = this.findSlot(name);
    if (known) return known;
    const part = new Part(name[0], kinds.byName.get(name[1]) as EntryKind);
    const slot = { part, loaded: undefined, users: 0, usedAtMs: 0 };
    this.#slots.set(part.key, slot);
    this.#bytes += part.bytes;
    return slot;
  }

  /** Marks a part as being in use until `release` is called. */
  acquire(slot: Slot): void {
    this.#use(slot, 1);
  }

  release(slot: Slot): void {
    this.#use(slot, -1);
  }

  /** Drops unused texts, parts and subscriptions until `bytes` are free, if possible. Returns the available bytes. */
  free(bytes: number): number {
    const available = (): number =>
      this.context.bytesMax - this.#bytes - this.subscriptions.bytes - this.texts.pinnedBytes;
    const isShort = (): boolean => available() < bytes;
    for (const slot of this.#slots.values()) {
      if (!isShort()) break;
      if (slot.users > 0) continue;
      this.subscriptions.dropOldest(slot.usedAtMs, isShort);
      if (isShort()) this.drop(slot);
    }
    if (isShort()) this.subscriptions.dropOldest(Number.POSITIVE_INFINITY, isShort);
    this.texts.trimTo(available() - bytes);
    return available();
  }

  /** Logs that the memory limit has been reached, at most once a minute. Returns the error for the client. */
  reportFull(): SyncProblem {
    const message = `The entries that clients are using exceed ${this.context.bytesMax} bytes, or one user's entries exceed three quarters of that. Raise limits.cacheBytesMax, or use smaller areas or fewer subscriptions.`;
    if (!this.#hasReportedFull) this.context.onError(new RangeError(message));
    this.#hasReportedFull = true;
    return tooLarge();
  }

  /** Unloads the largest parts and lists of subscriptions first. */
  evictUntilFits(): void {
    while (this.free(0) < 0 && !this.isEmpty) {
      const [slot] = [...this.#slots.values()].sort((one, other) => other.part.bytes - one.part.bytes);
      const subscriber = this.subscriptions.largest;
      if (subscriber && subscriber.bytes > (slot?.part.bytes ?? 0)) this.subscriptions.evict(subscriber);
      else this.evict(slot as Slot);
    }
  }

  /** Adds or replaces an entry of a part, or removes it if `entry` is `undefined`. */
  set(slot: Slot, uuid: Uuid, entry: EncodedEntry | undefined): Item | undefined {
    const { part } = slot;
    const [former, formerBytes] = [part.items.get(uuid), part.bytes];
    const item = part.set(uuid, entry);
    this.#bytes += part.bytes - formerBytes;
    if (former) this.texts.drop(former);
    if (item) this.#slotByEntry.set(uuid, slot);
    else this.#slotByEntry.delete(uuid);
    return item;
  }

  /** Unloads a part that is in use but does not fit into memory. */
  evict(slot: Slot): void {
    this.postpone(slot.part.key);
    this.drop(slot);
  }

  /** Reports that a part or a user's subscriptions do not fit, and rejects their requests for a while. */
  postpone(key: string): void {
    this.reportFull();
    this.#tooLargeUntilMs.set(key, this.context.clock.monotonicMs() + TOO_LARGE_MS);
  }

  /** @throws SyncProblem `server_busy` if one of these parts or users has recently failed to fit into memory. */
  expectNotPostponed(keys: readonly string[]): void {
    if (this.#tooLargeUntilMs.size === 0) return;
    const nowMs = this.context.clock.monotonicMs();
    if (keys.some((key) => (this.#tooLargeUntilMs.get(key) ?? nowMs) > nowMs)) throw tooLarge();
  }

  /** Drops the entries' JSON, and the parts and subscriptions that no request has used recently. */
  dropIdle(): void {
    this.texts.trimTo(0);
    this.#hasReportedFull = false;
    const nowMs = this.context.clock.monotonicMs();
    for (const slot of this.#slots.values())
      if (slot.users === 0 && nowMs - slot.usedAtMs > IDLE_MS_MAX && !slot.part.kind.hasFiles) this.drop(slot);
    this.subscriptions.dropIdle(nowMs - IDLE_MS_MAX);
    for (const [key, untilMs] of this.#tooLargeUntilMs) if (untilMs <= nowMs) this.#tooLargeUntilMs.delete(key);
  }

  dropAll(): void {
    this.subscriptions.dropAll();
    for (const slot of [...this.#slots.values()]) this.drop(slot);
  }

  drop(slot: Slot): void {
    if (!this.has(slot)) return;
    const { part } = slot;
    this.#slots.delete(part.key);
    this.#bytes -= part.bytes;
    for (const uuid of part.items.keys()) this.#slotByEntry.delete(uuid);
    part.changed.notify();
    for (const kind of this.followersOf(part.kind.name)) {
      const children = this.findSlot([part.area, kind]);
      if (children) this.drop(children);
      this.subscriptions.dropRulesFor([part.area, kind]);
    }
  }

  dropSubscriber(subscriber: Subscriber): void {
    this.subscriptions.drop(subscriber);
  }

  #use(slot: Slot, change: number): void {
    slot.users += change;
    slot.usedAtMs = this.context.clock.monotonicMs();
    if (this.has(slot) && this.#slots.delete(slot.part.key)) this.#slots.set(slot.part.key, slot);
  }
}

const tooLarge = (): SyncProblem => busy("memory for entries");
