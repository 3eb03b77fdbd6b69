import type { JsonObject } from "@concordat/json";
import { type EntryLife, type EntryNote, standingAt } from "./entry-life.js";
import { allPlaces, isCounter } from "./places.js";
import { isEqual } from "./print.js";

/** What 0.2.0 kept of a write: its time, and the whole entry before it, if there was one. */
export interface ReleasedWrite {
  readonly run: string;
  readonly atMicros: number;
  readonly before: { readonly attributes: JsonObject; readonly modifiedMicros: number } | undefined;
}

/** Notes a write as far as it stands, or only imports have replaced it. Call it for the latest first. */
export const noteReleasedWrite = (note: EntryNote, life: EntryLife, { run, atMicros, before }: ReleasedWrite): void => {
  const former = allPlaces(life.schema, before?.attributes ?? {});
  for (const place of new Set([...former.keys(), ...life.here.keys()])) {
    const was = former.get(place);
    if (isCounter(life.schema, place)) {
      // What others have counted since cannot be told from it.
      const later = note.counted.filter(({ name }) => name === place);
      if (later.length === 0 && !life.changeAt(place).startsWith(`${atMicros} `)) continue;
      const after = later.reduce((rest, { by }) => rest - by, Number(life.here.get(place) ?? 0));
      note.counted.unshift({ run, name: place, by: after - Number(was ?? 0), life: life.created });
      continue;
    }
    const { value, change } = standingAt(life, note, place, () => true);
    if (before === undefined || !change.startsWith(`${atMicros} `) || isEqual(was, value)) continue;
    const earlier = change.replace(/^\d+/, String(before.modifiedMicros));
    note.places[place] = { ...note.places[place], [change]: { run, value: was, change: earlier } };
  }
  if (before === undefined) note.makers[life.created] = run;
};
