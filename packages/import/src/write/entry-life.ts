import type { Json, JsonObject } from "@concordat/json";
import type { ChangeId, Entry, Place, Schema, ServerUuid, Uuid } from "@concordat/replica";
import { DEFAULT_MICROS } from "@concordat/replica/internal";
import { allPlaces, isCounter, type Places, placeOf, WITHIN } from "./places.js";
import { isEqual, shortHashOf } from "./print.js";

/** The state of an attribute, set element or map key before a change. */
export interface Before {
  /** The import that made the change. Absent if the change was an undo. */
  readonly run?: string;
  readonly value?: Json | undefined;
  /** The change that had written the previous value. */
  readonly change: string;
}

/** A line from an export file that an import has applied. */
export interface ImportedLine {
  readonly since: number;
  /** Whether only the line's edits were written, rather than all of its values. */
  readonly isEdit: boolean;
  /** Whether the values are a new write, as opposed to a copy of the values that the entry had at `since`. */
  readonly isNewWrite?: boolean | undefined;
}

/**
 * Import metadata that belongs to a single change. The metadata is valid only while the database still contains that
 * change.
 */
export interface OfChange {
  readonly run: string;
  /** The ID of the change that the import made. Absent if nothing was written or the entry was newly created. */
  readonly change?: string | undefined;
}

export interface Count extends OfChange {
  readonly name: string;
  readonly by: number;
  /** The change that created the entry. */
  readonly life: string;
  /** Set once an undo or a revert has subtracted the increment. */
  isBack?: true;
}

/** A node-local record that is stored for each entry written by an import. */
export interface EntryNote {
  /** The import that created the entry, keyed by the ID of the change that created it. */
  makers: Record<string, string>;
  /**
   * Space-separated hashes of the attribute names that the entry had when an import last created it, followed by the
   * `sizesOf` its sets and maps.
   */
  made?: string | undefined;
  /** The replaced values, keyed by location (attribute, set element or map key) and then by change ID. */
  places: Record<string, Record<string, Before>>;
  /** The increments that imports have added to counters. */
  counted: Count[];
  /**
   * The imported rows that had no UUID and matched this entry. Each row is stored as hashes of its attributes and
   * cells. `isKeyless` is set if the row matched the existing entry without a key.
   */
  listed: (OfChange & { readonly prints: Readonly<Record<string, string>>; readonly isKeyless?: true })[];
  /** The counter values from edited exports. Only old notes have them, because receipts have replaced them. */
  edits?: (OfChange & { readonly cell: string; readonly to: number })[] | undefined;
  /** The lines from export files that were applied to the entry, keyed by import. */
  lines?: Record<string, ImportedLine> | undefined;
  /**
   * The times of the exported lines from which imports have copied the entry's values, keyed by the change that wrote
   * the values. Unlike `lines`, this outlasts the undo data.
   */
  copies?: Record<string, number> | undefined;
  /** Hashes of the file paths from which this entry was imported without a key column. */
  files?: string[];
  /** The changes of imports that the history has reverted. The rest of such an import may still be in effect. */
  reverted?: readonly string[] | undefined;
  /** Set if the entry was deleted because the import that created it was undone. */
  isTakenBack?: true | undefined;
  /** Set if a user had deleted the entry before an import restored it. */
  wasDeleted?: true | undefined;
  /**
   * The entry that a row or key value most recently matched. This field is set only in notes that are keyed by a row or
   * key value.
   */
  means?: Uuid;
}

export const blankNote = (): EntryNote => ({ makers: {}, places: {}, counted: [], listed: [] });

export const hashOfAttribute = (name: string): string => shortHashOf(name).slice(-3);

/** Returns a hash of the name and the size of each set or map that has several of the `places`. */
export const sizesOf = (places: Iterable<string>): string[] =>
  [...Map.groupBy(places, (place) => place.split(WITHIN, 1)[0] as string)].flatMap(([name, { length }]) =>
    length > 1 ? `${hashOfAttribute(name)}:${length}` : [],
  );

export const nameOfChange = (change: ChangeId | undefined): string => (change ? `${change.ts} ${change.server}` : "");

export const changeNamed = (name: string): ChangeId => {
  const [micros, server] = name.split(" ");
  return { ts: Number(micros), server: server as ServerUuid };
};

export const isReverted = ({ reverted }: EntryNote, change: string | undefined): boolean =>
  change !== undefined && reverted?.includes(change) === true;

/** Returns the writes that imports have made to an entry. */
export const importedWritesIn = ({ counted, makers, places }: EntryNote): OfChange[] => [
  ...Object.entries(makers).map(([change, run]) => ({ change, run })),
  ...counted.map(({ life, run, change = life }) => ({ change, run })),
  ...Object.values(places).flatMap((changes) =>
    Object.entries(changes).flatMap(([change, { run }]) => (run === undefined ? [] : { change, run })),
  ),
];

/** The current state of an entry, including hidden values, and the change that wrote each value. */
export class EntryLife {
  readonly created: string;
  /** The time of the first creation, which a restore of the deleted entry does not change. */
  readonly createdMicros: number;
  /** The time of the latest write. */
  readonly modifiedMicros: number;
  readonly hasUnread: boolean;
  #here: Places | undefined;

  constructor(
    readonly schema: Schema,
    readonly attributes: JsonObject,
    entry: Entry,
    private readonly lastChangeAt: (place: Place) => ChangeId | undefined,
  ) {
    this.created = nameOfChange(entry.restoredAt ?? entry.createdAt);
    this.createdMicros = entry.createdAt.ts;
    this.modifiedMicros = entry.modifiedAt.ts;
    this.hasUnread = Object.keys(entry.unread).length > 0;
  }

  get here(): Places {
    this.#here ??= allPlaces(this.schema, this.attributes);
    return this.#here;
  }

  changeAt(place: string): string {
    const change = this.lastChangeAt(placeOf(this.schema, place));
    // A default has the earliest timestamp, although the creation has written it.
    return change?.ts === DEFAULT_MICROS ? this.created : nameOfChange(change);
  }
}

/** Returns the changes that have written an entry's current values, or values that an undo could restore. */
const knownChangesOf = (life: EntryLife, note: EntryNote): ReadonlySet<string> => {
  const replaced = Object.values(note.places).flatMap((changes) => Object.values(changes).map((one) => one.change));
  // A counter at 0 has no place.
  const counters = Object.keys(life.attributes).filter((name) => isCounter(life.schema, name));
  const places = [...life.here.keys(), ...Object.keys(note.places), ...counters];
  return new Set([...places.map((place) => life.changeAt(place)), ...replaced]);
};

/** How many recent copies a note keeps in any case. A change that has only removed values is not a known change. */
const RECENT_COPIES = 16;

/** Records that `change` copies values from a line that was exported at `since`. */
export const noteCopy = (life: EntryLife, note: EntryNote, change: string, since: number): void => {
  const known = knownChangesOf(life, note);
  const earlier = Object.entries(note.copies ?? {});
  const kept = earlier.filter(([one], at) => known.has(one) || at >= earlier.length - RECENT_COPIES);
  note.copies = { ...Object.fromEntries(kept), [change]: since };
};

/** Records what an import changed in an entry, and returns whether it changed anything. */
export const noteDifference = (
  run: string,
  note: EntryNote,
  before: EntryLife | undefined,
  after: EntryLife,
): boolean => {
  const { created: life, schema } = after;
  if (before === undefined) [note.makers[life], note.made] = [run, undefined];
  // A counter at 0 has no place, so the loop does not notice that it has got its first value.
  const isFirstZero = (name: string): boolean => after.attributes[name] === 0 && before?.attributes[name] === undefined;
  let isChanged = before === undefined || Object.keys(after.attributes).some(isFirstZero);
  for (const place of new Set([...(before?.here.keys() ?? []), ...after.here.keys()])) {
    const was = before?.here.get(place);
    const is = after.here.get(place);
    if (isEqual(was, is)) continue;
    isChanged = true;
    const change = after.changeAt(place);
    if (isCounter(schema, place))
      note.counted.push({ run, change, name: place, by: Number(is ?? 0) - Number(was ?? 0), life });
    else if (change !== life && change !== before?.changeAt(place)) {
      note.places[place] ??= {};
      // A recovered value keeps its original change ID, so an earlier import may already be recorded under that ID.
      if (note.places[place][change]?.run !== run)
        note.places[place][change] = { run, value: was, change: before?.changeAt(place) ?? "" };
    }
  }
  return isChanged;
};

/**
 * Returns the value that an attribute, set element or map key would have without the imports for which `isUndone` is
 * true.
 */
export const standingAt = (
  life: EntryLife,
  note: EntryNote,
  place: string,
  isUndone: (run: string) => boolean,
): Before => {
  const { makers, places } = note;
  let now: Before = { value: life.here.get(place), change: life.changeAt(place) };
  for (;;) {
    const maker = makers[now.change];
    const before = places[place]?.[now.change] ?? (maker === undefined ? undefined : { run: maker, change: "" });
    // An entry that survives the revert of its creation keeps its initial values.
    const isGone = maker === undefined && isReverted(note, now.change);
    if (before === undefined || (before.run !== undefined && !isUndone(before.run) && !isGone)) return now;
    now = before;
  }
};
