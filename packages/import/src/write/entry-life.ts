import type { Json, JsonObject } from "@concordat/json";
import type { ChangeId, Entry, Place, Schema, Uuid } from "@concordat/replica";
import { allPlaces, isCounter, type Places, placeOf } from "./places.js";
import { isEqual } from "./print.js";

/** What stood at a place before a change. */
interface Before {
  /** The import that made the change; absent if the change took one back. */
  readonly run?: string;
  readonly value?: Json | undefined;
  /** The change that had brought the value. */
  readonly change: string;
}

/** An exported line that an import has written. */
export interface ImportedLine {
  readonly since: number;
  /** Whether only its edits were written, and not all of it. */
  readonly isEdit: boolean;
}

/** A part of a note that holds only as long as the database has the change that it came with. */
export interface OfChange {
  readonly run: string;
  /** Absent if nothing was written, or the entry was made. */
  readonly change?: string | undefined;
}

interface Count extends OfChange {
  readonly name: string;
  readonly by: number;
  /** The creation of the entry. */
  readonly life: string;
  isBack?: true;
}

/** What a node notes beside an entry that imports have written. */
export interface EntryNote {
  /** By creation: the import that made the entry. */
  makers: Record<string, string>;
  /** By place, then by change. */
  places: Record<string, Record<string, Before>>;
  /** What imports have added to counters, by creation. */
  counted: Count[];
  /** What lists have said of it: by attribute and by cell, a print of the value. */
  listed: (OfChange & { readonly prints: Readonly<Record<string, string>> })[];
  /** What edited exports have said of counters, so that the same file adds nothing again. */
  edits?: (OfChange & { readonly cell: string; readonly to: number })[] | undefined;
  /** By import. */
  lines?: Record<string, ImportedLine> | undefined;
  /** Prints of the paths of the lists without a key that have brought it. */
  files?: string[];
  /** It went because the import that had made it was taken back. */
  isTakenBack?: true | undefined;
  /** Somebody had deleted it before an import brought it back. */
  wasDeleted?: true | undefined;
  /** Under the name of a row or a key: the entry that a list meant by it last. */
  means?: Uuid;
}

export const blankNote = (): EntryNote => ({ makers: {}, places: {}, counted: [], listed: [] });

export const nameOfChange = (change: ChangeId | undefined): string => (change ? `${change.ts} ${change.server}` : "");

/** An entry as it is, with hidden values, and who brought each. */
export class EntryLife {
  readonly created: string;
  readonly hasUnread: boolean;
  #here: Places | undefined;

  constructor(
    readonly schema: Schema,
    readonly attributes: JsonObject,
    entry: Entry,
    private readonly lastChangeAt: (place: Place) => ChangeId | undefined,
  ) {
    this.created = nameOfChange(entry.createdAt);
    this.hasUnread = Object.keys(entry.unread).length > 0;
  }

  get here(): Places {
    this.#here ??= allPlaces(this.schema, this.attributes);
    return this.#here;
  }

  changeAt(place: string): string {
    return nameOfChange(this.lastChangeAt(placeOf(this.schema, place)));
  }
}

/** Notes what an import made of an entry. @returns whether that is anything. */
export const noteDifference = (
  run: string,
  note: EntryNote,
  before: EntryLife | undefined,
  after: EntryLife,
): boolean => {
  const { created: life, schema } = after;
  if (before === undefined) note.makers[life] = run;
  let isChanged = before === undefined;
  for (const place of new Set([...(before?.here.keys() ?? []), ...after.here.keys()])) {
    const [was, is] = [before?.here.get(place), after.here.get(place)];
    if (isEqual(was, is)) continue;
    isChanged = true;
    const change = after.changeAt(place);
    if (isCounter(schema, place))
      note.counted.push({ run, change, name: place, by: Number(is ?? 0) - Number(was ?? 0), life });
    else if (change !== life && change !== before?.changeAt(place)) {
      note.places[place] ??= {};
      // A recovered value comes with the change that an earlier import had made.
      if (note.places[place][change]?.run !== run)
        note.places[place][change] = { run, value: was, change: before?.changeAt(place) ?? "" };
    }
  }
  return isChanged;
};

/** What would stand at a place without the imports that `isUndone` names. */
export const standingAt = (
  life: EntryLife,
  { makers, places }: EntryNote,
  place: string,
  isUndone: (run: string) => boolean,
): Before => {
  let now: Before = { value: life.here.get(place), change: life.changeAt(place) };
  for (;;) {
    const maker = makers[now.change];
    const before = places[place]?.[now.change] ?? (maker === undefined ? undefined : { run: maker, change: "" });
    if (before === undefined || (before.run !== undefined && !isUndone(before.run))) return now;
    now = before;
  }
};
