import { keyOfPart, type PartName } from "@concordat/client/protocol";
import type { CommitSignal } from "@concordat/replica/portable";
import type { Part, PartContent } from "./part.js";
import type { Selection } from "./subscriptions/selection.js";
import type { Subscriber } from "./subscriptions/subscriber.js";

/** The share of the memory limit that one user's parts, subscriptions and responses may take together. */
const USER_SHARE = 0.75;

/** A part in the cache. */
export interface Slot {
  readonly part: Part;
  loaded: Promise<void> | undefined;
  users: number;
  usedAtMs: number;
}

/** What a lease needs from its cache. */
export interface Lessor {
  bytesMax(): number;
  has(slot: Slot): boolean;
  release(slot: Slot): void;
  drop(slot: Slot): void;
  dropSubscriber(subscriber: Subscriber): void;
}

/** The cached parts (each holds one kind's entries in one area) and the subscriptions that a request is using. */
export class Lease {
  constructor(
    private readonly cache: Lessor,
    /** These include the parts of parents that the user does not receive. */
    private readonly slots: Slot[],
    private readonly whole: readonly Part[],
    private readonly selection: Selection | undefined,
  ) {}

  /** One of these is notified when the parts change. */
  get signals(): CommitSignal[] {
    return [...this.whole, ...(this.selection ? [this.selection] : [])].map(({ changed }) => changed);
  }

  /** Returns the parts with the user's subscribed entries. Call it again after awaiting anything. */
  parts(): readonly PartContent[] {
    return this.selection?.extend(this.whole) ?? this.whole;
  }

  /** Returns whether the cached entries are still being kept up to date. */
  isValid(): boolean {
    return this.slots.every((slot) => this.cache.has(slot)) && this.selection?.isValid !== false;
  }

  /** Returns how much of the user's share of the memory the whole parts leave. */
  spareBytesAfterParts(): number {
    return this.slots.reduce((spare, { part }) => spare - part.bytes, USER_SHARE * this.cache.bytesMax());
  }

  /** Returns how much of the user's share of the memory is left for responses. */
  spareBytes(): number {
    return this.spareBytesAfterParts() - (this.selection?.subscriber.bytes ?? 0);
  }

  /** Unloads a part and the user's subscriptions, so that the next request loads them again. */
  unload(name: PartName): void {
    for (const slot of this.slots) if (slot.part.key === keyOfPart(name)) this.cache.drop(slot);
    if (this.selection) this.cache.dropSubscriber(this.selection.subscriber);
  }

  release(): void {
    for (const slot of this.slots.splice(0)) this.cache.release(slot);
    this.selection?.release();
  }
}
