import type { ChangeId } from "@concordat/crdt";
import { type CreationKey, creationKeyOf } from "../../database/creation-key.js";
import { isRevert } from "../read/counted-changes.js";
import type { EntryLog } from "../read/entry-log.js";
import { lifetimesOf, wereCombined } from "../read/lifetimes.js";
import type { LoggedChange } from "../read/logged-change.js";
import type { HeldContent } from "../record/fields.js";
import type { Existence, JudgedChange } from "./existence.js";

/**
 * Describes how the creations of a UUID descend from each other. When a deleted entry is recreated, the deleted
 * creations become the parents of the new creation.
 */
export class CreationAncestry {
  /** The creations that currently make up the entry. */
  readonly current: readonly CreationKey[];
  /** The current creations and their ancestors, earliest first. */
  readonly members: readonly CreationKey[];
  readonly #held: ReadonlyMap<CreationKey, ChangeId>;
  readonly #births = new Map<CreationKey, JudgedChange>();

  constructor(
    private readonly entry: EntryLog<JudgedChange>,
    content: HeldContent,
  ) {
    this.#held = new Map(entry.creations.map(({ createdAt }) => [creationKeyOf(createdAt), createdAt]));
    for (const change of entry.changes)
      if (this.isBirth(change)) this.#births.set(creationKeyOf(change.record.changeId), change);
    this.current = content.creations.map(({ createdAt }) => creationKeyOf(createdAt));
    this.members = [...this.#withAncestors(this.current)].sort();
  }

  /**
   * Whether disconnected nodes have created the UUID independently, so that its creations do not form a single chain.
   */
  get isBranched(): boolean {
    const { changes, creations } = this.entry;
    const lifetimes = lifetimesOf(creations, changes);
    const keys = lifetimes.map(({ creation }) => creationKeyOf(creation.createdAt));
    const isDetached = keys.some((key, at) => {
      const previous = keys[at - 1];
      return previous !== undefined && this.birthOf(key)?.creations.includes(previous) === false;
    });
    return isDetached || wereCombined(lifetimes, changes) || changes.some((one) => this.#namesUnknownCreation(one));
  }

  /**
   * Returns whether a change created or recreated the entry. Deleting and creating an entry in one transaction is
   * recorded as `changed`.
   */
  isBirth(change: LoggedChange): boolean {
    return (
      change.action === "created" ||
      change.action === "returned" ||
      this.#held.has(creationKeyOf(change.record.changeId))
    );
  }

  /** Returns the change ID of a creation that is stored on this node. */
  createdAtOf(creation: CreationKey): ChangeId | undefined {
    return this.#held.get(creation);
  }

  birthOf(creation: CreationKey): JudgedChange | undefined {
    return this.#births.get(creation);
  }

  parentsOf(creation: CreationKey): readonly CreationKey[] {
    return this.birthOf(creation)?.creations ?? [];
  }

  /** Returns the creation that received a change's new values and counter increments. */
  targetOf(change: LoggedChange): CreationKey | undefined {
    return this.isBirth(change) ? creationKeyOf(change.record.changeId) : change.creations[0];
  }

  /** Returns the entry's log without the counter increments that were applied to unrelated creations. */
  withoutForeignCounts(): EntryLog<JudgedChange> {
    const members = new Set<CreationKey | undefined>(this.members);
    const changes = this.entry.changes.map((one) => (members.has(this.targetOf(one)) ? one : { ...one, counts: [] }));
    return { ...this.entry, changes };
  }

  /**
   * Returns whether the revert would have to treat the creations differently. A revert cannot do that, because it
   * deletes or restores an entry only as a whole.
   */
  isAmbiguous(existence: Existence): boolean {
    if (this.#selected.some((change) => this.#namesUnknownCreation(change))) return true;
    if (existence === "stays deleted" || existence === "is kept deleted") return false;
    const ended = this.#endedCreations();
    if (existence === "is deleted") return ended.length < this.current.length;
    if (existence === "returns" && ended.length > 0 && ended.length < this.current.length) return true;
    const lines = this.current.map((creation) => this.#withAncestors([creation]));
    return this.members.some((creation) => {
      const birth = this.birthOf(creation);
      if (birth === undefined || isRevert(birth) || !birth.isUndone) return false;
      return (birth.isSelected || birth.creations.length > 0) && !lines.every((line) => line.has(creation));
    });
  }

  /**
   * Returns whether a selected deletion affected only some creations, in which case the revert does not undo it.
   */
  hasPartialDeletion(existence: Existence): boolean {
    const members = new Set(this.members);
    const work = this.entry.changes.filter((change) => !isRevert(change) && !change.isUndone);
    const written = new Set(work.map((change) => this.targetOf(change)));
    // No data is lost if the deleted creation was only an unmodified copy that another revert had restored.
    const copies = new Set<CreationKey>();
    const isKept = (creation: CreationKey): boolean => members.has(creation) || copies.has(creation);
    for (const [creation, birth] of this.#births)
      if (isRevert(birth) && !written.has(creation) && birth.creations.every(isKept)) copies.add(creation);
    return this.#selected.some(
      ({ action, creations, isUndone }) =>
        action === "deleted" &&
        (isUndone ? !creations.every(isKept) : existence === "stays live" && this.#endedCreations().length > 0),
    );
  }

  get #selected(): JudgedChange[] {
    return this.entry.changes.filter((change) => change.isSelected && !isRevert(change));
  }

  #namesUnknownCreation(change: LoggedChange): boolean {
    return !this.isBirth(change) && change.creations.some((creation) => !this.#held.has(creation));
  }

  #withAncestors(creations: readonly CreationKey[]): Set<CreationKey> {
    const all = new Set(creations);
    for (const creation of all) for (const parent of this.parentsOf(creation)) all.add(parent);
    return all;
  }

  /** Returns the current creations that would not be live if the undone transactions had never happened. */
  #endedCreations(): CreationKey[] {
    const deletions = this.entry.changes.filter(({ action }) => action === "deleted");
    const recorded = new Set(deletions.flatMap(({ creations }) => creations));
    const ended = new Set(deletions.flatMap((one) => (isRevert(one) || one.isUndone ? [] : one.creations)));
    // A deletion without a record is never undone.
    const hasEnded = (parent: CreationKey): boolean => ended.has(parent) || !recorded.has(parent);
    for (const [creation, birth] of this.#births)
      if ((isRevert(birth) || birth.isUndone) && birth.creations.every(hasEnded)) ended.add(creation);
    return this.current.filter((creation) => ended.has(creation));
  }
}
