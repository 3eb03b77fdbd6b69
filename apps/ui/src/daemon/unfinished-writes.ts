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
  readonly #byUuid = new Map<string, UnfinishedWrite>();

  add(changes: readonly SentChange[], requestId?: string): void {
    for (const sent of changes) this.#byUuid.set(sent.change.uuid, { ...sent, requestId });
  }

  has(uuid: string): boolean {
    return this.#byUuid.has(uuid);
  }

  forget(changes: readonly SentChange[]): void {
    for (const { change } of changes) this.#byUuid.delete(change.uuid);
  }

  /** Finds the changes that may have been applied already. A request is atomic, so one entry decides for all. */
  findDoubtful(changes: readonly EntryChange[], current: ReadonlyMap<string, EntryJson>): ReadonlySet<EntryChange> {
    const known = changes.filter(({ uuid }) => this.has(uuid));
    const requestOf = ({ uuid }: EntryChange): string | undefined => this.#byUuid.get(uuid)?.requestId;
    const requests = new Set(
      known
        .filter((change) => mayBeApplied(change, this.#byUuid.get(change.uuid), current.get(change.uuid)))
        .map(requestOf),
    );
    return new Set(known.filter((change) => requests.has(requestOf(change))));
  }

  /** Finds the changes that repeat an unanswered request, and groups them by the ID of that request. */
  findRepeated(changes: readonly EntryChange[]): ReadonlyMap<string, readonly SentChange[]> {
    const byRequest = new Map<string, SentChange[]>();
    for (const change of changes) {
      const earlier = this.#byUuid.get(change.uuid);
      if (earlier?.requestId === undefined || !isRepetition(earlier.change, change)) continue;
      const group = byRequest.get(earlier.requestId) ?? [];
      group.push(earlier);
      byRequest.set(earlier.requestId, group);
    }
    return byRequest;
  }
}

/** Compares `before` by identity, because the same edit of an entry that was read again is a new action. */
const isRepetition = (earlier: EntryChange, { before, after, deletedAt }: EntryChange): boolean =>
  earlier.before === before && earlier.deletedAt === deletedAt && isEqual(earlier.after?.attributes, after?.attributes);

/** Returns whether anything that a change writes, even a counter, has changed unseen since the attempt. */
const mayBeApplied = (change: EntryChange, earlier: SentChange | undefined, now: EntryJson | undefined): boolean => {
  const { before, after } = change;
  if (before === undefined) return now !== undefined;
  if (after === undefined || now === undefined) return after === now;
  const unseen = changedKeys(before.attributes, now.attributes);
  const sinceAttempt = changedKeys(earlier?.current?.attributes, now.attributes);
  return changedNames(change).some((name) => unseen.includes(name) && sinceAttempt.includes(name));
};
