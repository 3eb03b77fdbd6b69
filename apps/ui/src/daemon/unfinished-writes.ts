import type { EntryJson } from "@concordat/http-api/json";
import { changedNames, type EntryChange } from "../model/data/entry-change.js";
import type { SentChange } from "../model/data/stored-change.js";
import { changedKeys, isEqual } from "../model/data/value.js";

interface UnfinishedWrite extends SentChange {
  /** The ID of the request, if the request has had no response. */
  readonly requestId: string | undefined;
}

/**
 * Remembers the changes of failed actions that were applied, or may have been. The user is likely to repeat such an
 * action, which must not add to a counter twice.
 */
export class UnfinishedWrites {
  readonly #byUuid = new Map<string, readonly UnfinishedWrite[]>();

  add(changes: readonly SentChange[], requestId?: string): void {
    for (const sent of changes)
      this.#byUuid.set(sent.change.uuid, [...this.#list(sent.change), { ...sent, requestId }]);
  }

  /** Returns whether an earlier attempt has written any of the same values. */
  overlaps(change: EntryChange): boolean {
    return this.#listOverlapping(change).length > 0;
  }

  /** Forgets the earlier attempts of the forms that have now made these changes. */
  finish(changes: readonly SentChange[]): void {
    for (const { change } of changes) this.#remove(change, (earlier) => isSuperseded(earlier.change, change));
  }

  /** Forgets the changes of a request that the node has rejected. */
  discard(changes: readonly SentChange[], requestId: string): void {
    for (const { change } of changes) this.#remove(change, (earlier) => earlier.requestId === requestId);
  }

  /** Finds the changes that may have been applied already. A request is atomic, so one entry decides for all. */
  findDoubtful(changes: readonly EntryChange[], current: ReadonlyMap<string, EntryJson>): ReadonlySet<EntryChange> {
    const pairs = changes.flatMap((change) => this.#listOverlapping(change).map((earlier) => ({ change, earlier })));
    const applied = pairs.filter(({ change, earlier }) => mayBeApplied(change, earlier, current.get(change.uuid)));
    const requests = new Set(applied.map(({ earlier }) => earlier.requestId));
    return new Set(pairs.filter(({ earlier }) => requests.has(earlier.requestId)).map(({ change }) => change));
  }

  /** Finds the changes that repeat an unanswered request, and groups them by the ID of that request. */
  findRepeated(changes: readonly EntryChange[]): ReadonlyMap<string, readonly SentChange[]> {
    const byRequest = new Map<string, SentChange[]>();
    for (const change of changes)
      for (const earlier of this.#list(change)) {
        if (earlier.requestId === undefined || !isRepetition(earlier.change, change)) continue;
        const group = byRequest.get(earlier.requestId) ?? [];
        group.push(earlier);
        byRequest.set(earlier.requestId, group);
      }
    return byRequest;
  }

  #list({ uuid }: EntryChange): readonly UnfinishedWrite[] {
    return this.#byUuid.get(uuid) ?? [];
  }

  #listOverlapping(change: EntryChange): readonly UnfinishedWrite[] {
    return this.#list(change).filter(({ change: earlier }) => {
      if (!earlier.before !== !change.before || !earlier.after !== !change.after) return false;
      if (!change.before || isRepetition(earlier, change)) return true;
      return changedNames(earlier).some((name) => changedNames(change).includes(name));
    });
  }

  #remove(change: EntryChange, isRemoved: (earlier: UnfinishedWrite) => boolean): void {
    const kept = this.#list(change).filter((earlier) => !isRemoved(earlier));
    if (kept.length > 0) this.#byUuid.set(change.uuid, kept);
    else this.#byUuid.delete(change.uuid);
  }
}

/** The cells of a row share their `before`, so the names must be compared too. */
const isSuperseded = (earlier: EntryChange, change: EntryChange): boolean =>
  earlier.before === change.before && changedNames(earlier).every((name) => changedNames(change).includes(name));

/** Compares `before` by identity, because the same edit of an entry that was read again is a new action. */
const isRepetition = (earlier: EntryChange, { before, after, deletedAt }: EntryChange): boolean =>
  earlier.before === before && earlier.deletedAt === deletedAt && isEqual(earlier.after?.attributes, after?.attributes);

/** Returns whether anything that a change writes, even a counter, has changed unseen since the attempt. */
const mayBeApplied = (change: EntryChange, earlier: SentChange, now: EntryJson | undefined): boolean => {
  const { before, after } = change;
  if (before === undefined) return now !== undefined;
  if (after === undefined || now === undefined) return after === now;
  const unseen = changedKeys(before.attributes, now.attributes);
  const sinceAttempt = changedKeys(earlier.current?.attributes, now.attributes);
  return changedNames(change).some((name) => unseen.includes(name) && sinceAttempt.includes(name));
};
