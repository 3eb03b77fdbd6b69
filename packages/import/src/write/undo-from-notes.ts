import type { Json } from "@concordat/json";
import type { Replica, Uuid } from "@concordat/replica";
import { skipJudging } from "@concordat/replica/internal";
import { forEachNote, STEP_ENTRIES } from "./each-note.js";
import {
  blankNote,
  type EntryLife,
  type EntryNote,
  hashOfAttribute,
  isReverted,
  nameOfChange,
  sizesOf,
  standingAt,
} from "./entry-life.js";
import { EntryRules } from "./entry-rules.js";
import { type ImportNotes, withNotes } from "./import-notes.js";
import { noteRevertedCounts, noteSubtracted } from "./noted-counts.js";
import { changesOf, isCounter, placeOf } from "./places.js";
import { isEqual } from "./print.js";
import { readReceipts, writeReceipts } from "./receipts.js";

type IsUndone = (run: string) => boolean;

/**
 * Removes what remains of undone imports from the entries `written`, with ordinary writes that it derives from their
 * notes.
 *
 * @param id an import that is being undone, and is not yet recorded as undone
 */
export const undoFromNotes = async (
  replica: Replica,
  written: ReadonlySet<Uuid>,
  id?: Uuid,
): Promise<Readonly<Record<"removed" | "restored" | "left", ReadonlySet<Uuid>>>> => {
  const undo = await withNotes(replica, (notes) => new Undo((run) => run === id || notes.isUndone(run), written));
  const referrers = await referrersOf(replica, [...written]);
  for (let known = -1; known < undo.meant.size;) {
    known = undo.meant.size;
    await forEachNote(replica, referrers, (...entry) => undo.findMeant(...entry));
  }
  const { removed, restored, left } = undo;
  const leave = (uuid: Uuid): void => {
    for (const done of [removed, restored]) done.delete(uuid);
    left.add(uuid);
  };
  await forEachNote(replica, written, (...entry) => undo.revert(...entry), leave);
  return undo;
};

/** Finds the entries that refer to any of `uuids` through a reference attribute of any kind. */
const referrersOf = async (replica: Replica, uuids: readonly Uuid[]): Promise<ReadonlySet<Uuid>> => {
  const rules = new EntryRules(replica);
  const referrers = new Set<Uuid>();
  for (const [schema, kind] of rules.all())
    for (const name of Object.keys(schema).filter((one) => schema[one]?.reference))
      for (let at = 0; at < uuids.length; at += STEP_ENTRIES)
        for (const { uuid } of await rules.entriesWith(name, uuids.slice(at, at + STEP_ENTRIES), kind))
          referrers.add(uuid);
  return referrers;
};

class Undo {
  /** The imported entries that other entries will still refer to after the undo. */
  readonly meant = new Set<Uuid>();
  readonly removed = new Set<Uuid>();
  readonly restored = new Set<Uuid>();
  readonly left = new Set<Uuid>();

  constructor(
    private readonly isUndone: IsUndone,
    private readonly written: ReadonlySet<Uuid>,
  ) {}

  async findMeant(notes: ImportNotes, from: Uuid, note: EntryNote): Promise<void> {
    const life = await notes.lifeOf(from);
    if (life === undefined) return;
    const isUndone = this.#stays(from, life, note) ? this.#undoneIn(life, note) : this.isUndone;
    for (const [place, json] of life.here) {
      const refers = json !== from && life.schema[placeOf(life.schema, place).name]?.reference;
      if (refers && this.written.has(json as Uuid) && standingAt(life, note, place, isUndone).value === json)
        this.meant.add(json as Uuid);
    }
  }

  async revert(notes: ImportNotes, uuid: Uuid, note: EntryNote): Promise<void> {
    const { transaction } = notes;
    skipJudging(transaction);
    const life = await notes.lifeOf(uuid);
    if (life === undefined && !note.isTakenBack) this.left.add(uuid);
    if (life === undefined) return;
    await noteRevertedCounts(transaction, uuid, note);
    if (!this.#stays(uuid, life, note)) {
      await transaction.delete(uuid);
      // If a user had deleted the entry before the import restored it, later imports must still treat the entry as
      // deleted.
      Object.assign(note, blankNote(), note.wasDeleted ? { listed: note.listed } : { isTakenBack: true });
      this.removed.add(uuid);
      return;
    }
    const maker = note.makers[life.created];
    const writes = new Map<string, Json | undefined>();
    // The import may have created the entry even if it is not `maker`, because another node may have created the same
    // entry earlier.
    let isLeft = Object.values(note.makers).some(this.isUndone);
    for (const [place, changes] of Object.entries(note.places)) {
      const { value, change } = standingAt(life, note, place, this.#undoneIn(life, note));
      isLeft ||= change === life.changeAt(place) && !(change in changes);
      if (isEqual(value, life.here.get(place))) continue;
      writes.set(place, value);
      changes[nameOfChange(transaction.changeId)] = { value, change };
    }
    for (const one of this.#owed(life, note)) {
      if (one.run === maker) continue;
      writes.set(one.name, Number(writes.get(one.name) ?? 0) - one.by);
      noteSubtracted(note, one, true);
    }
    if (isLeft) this.left.add(uuid);
    if (writes.size === 0) return;
    const receipts = await readReceipts(transaction, uuid);
    const standing = receipts.filter(({ run }) => !this.isUndone(run));
    if (standing.length < receipts.length) await writeReceipts(transaction, uuid, standing);
    await transaction.modify(uuid, changesOf(life.schema, writes), { compares: true, transform: "none" });
    this.restored.add(uuid);
  }

  /**
   * Returns a predicate that matches undone imports, except the import that created the entry. That import is excluded
   * because an entry that survives the undo keeps its initial values.
   */
  #undoneIn({ created }: EntryLife, { makers }: EntryNote): IsUndone {
    return (run) => this.isUndone(run) && run !== makers[created];
  }

  /** Returns the counter increments of undone imports, except those that a later import has already corrected. */
  #owed({ created }: EntryLife, note: EntryNote): EntryNote["counted"] {
    const { counted, listed, makers } = note;
    const open = counted.filter((one) => one.life === created && !one.isBack && !isReverted(note, one.change));
    const ofLists = open.filter(({ run }) => run !== makers[created] && listed.some((one) => one.run === run));
    const corrected = ofLists.filter(({ name }, at) =>
      ofLists.slice(at).some((later) => later.name === name && !this.isUndone(later.run)),
    );
    return open.filter((one) => this.isUndone(one.run) && !corrected.includes(one));
  }

  /** Returns whether any of the entry's initial attributes, set elements or map keys has since been removed. */
  #hasLostAttribute(life: EntryLife, note: EntryNote): boolean {
    if (!note.made) return false;
    const isUndone = this.#undoneIn(life, note);
    const standing = [...new Set([...life.here.keys(), ...Object.keys(note.places)])].filter(
      (place) => standingAt(life, note, place, isUndone).value !== undefined,
    );
    const counters = Object.keys(life.schema).filter((name) => isCounter(life.schema, name));
    const names = [...standing.map((place) => placeOf(life.schema, place).name), ...counters];
    // A set or map that has grown counts too, but its new element keeps the entry anyway.
    const present = new Set([...names.map(hashOfAttribute), ...sizesOf(standing)]);
    return note.made.split(" ").some((hash) => !present.has(hash));
  }

  #stays(uuid: Uuid, life: EntryLife, note: EntryNote): boolean {
    const { here, created, hasUnread } = life;
    const maker = note.makers[created];
    if (!this.written.has(uuid) || maker === undefined || !this.isUndone(maker) || hasUnread || this.meant.has(uuid))
      return true;
    if (this.#hasLostAttribute(life, note)) return true;
    // The increments of imports that are still in effect may cancel each other out.
    const isInEffect = ({ change, life: counted, run }: EntryNote["counted"][number]): boolean =>
      counted === created && !this.isUndone(run) && !isReverted(note, change);
    if (note.counted.some(isInEffect)) return true;
    const owed = this.#owed(life, note);
    const isOthers = (place: string): boolean =>
      isCounter(life.schema, place)
        ? Number(here.get(place) ?? 0) !== owed.reduce((sum, { name, by }) => (name === place ? sum + by : sum), 0)
        : standingAt(life, note, place, this.isUndone).value !== undefined;
    return [...Object.keys(note.places), ...here.keys(), ...owed.map(({ name }) => name)].some(isOthers);
  }
}
