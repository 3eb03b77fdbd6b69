import { readdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { allPlaces, forgetImports, type ImportSummary, isEqual, withNotes } from "@concordat/http-api/imports";
import type { JsonObject } from "@concordat/http-api/json";
import type { Replica, Uuid } from "@concordat/replica";
import { readableContent } from "../files/stored-format.js";

/** As long as deletions are kept by default: what an import replaced must not outlive its own deletion for long. */
const KEPT_MS = 7 * 24 * 3_600_000;

/**
 * Forgets old imports every hour, until `signal` aborts. Up to 0.2.0, each had a file in `<db_path>/imports`:
 * its content goes into the notes first, and the file goes. What does not read stays as it is. Never rejects.
 */
export const keepImports = async (replica: Replica, dbPath: string, signal: AbortSignal): Promise<void> => {
  const forget = (): Promise<void> => forgetImports(replica, Date.now() - KEPT_MS).catch(() => undefined);
  const timer = setInterval(forget, 3_600_000).unref();
  signal.addEventListener("abort", () => clearInterval(timer));
  for (const name of await readdir(join(dbPath, "imports")).catch(() => []))
    await takeOver(replica, join(dbPath, "imports", name)).catch(() => undefined);
};

/** A line of a file of 0.2.0: what one transaction wrote, or what became of the import. */
interface ReleasedLine extends Partial<ImportSummary> {
  readonly atMicros: number;
  readonly entries?: readonly {
    readonly uuid: Uuid;
    readonly before?: { attributes: JsonObject; hiddenValues?: JsonObject; modifiedMicros: number };
  }[];
}

const takeOver = async (replica: Replica, path: string): Promise<void> => {
  // A cut may have left the last line unfinished.
  const [head, ...lines] = (await readFile(path, "utf8")).split("\n").flatMap(parsedLine);
  let summary = Object(readableContent(head, "importRecord", path)) as ImportSummary;
  const isUndone = (lines as ReleasedLine[]).some(({ undoneAt }) => undoneAt !== undefined);
  for (const { atMicros, entries = [], ...more } of lines as ReleasedLine[]) {
    summary = { ...summary, ...more };
    const { id: run } = summary;
    await withNotes(replica, async (notes) => {
      const there: Uuid[] = [];
      for (const { uuid, before } of entries) {
        const [life, note] = [await notes.lifeOf(uuid), await notes.of(uuid)];
        const { makers, places } = note;
        if (life === undefined && before === undefined && isUndone) note.isTakenBack = true;
        if (life === undefined) continue;
        there.push(uuid);
        if (before === undefined) makers[life.created] = run;
        if (before === undefined) continue;
        const former = allPlaces(life.schema, { ...before.hiddenValues, ...before.attributes });
        for (const place of new Set([...former.keys(), ...life.here.keys()])) {
          const [change, value] = [life.changeAt(place), former.get(place)];
          if (!change.startsWith(`${atMicros} `) || isEqual(value, life.here.get(place))) continue;
          const earlier = change.replace(/^\d+/, String(before.modifiedMicros));
          places[place] = { ...places[place], [change]: { run, value, change: earlier } };
        }
      }
      // A line was written before its commit, which may have failed.
      if (there.length > 0 || notes.runs.has(run)) notes.noteRun(summary, there, atMicros);
    });
  }
  await rm(path);
};

const parsedLine = (line: string): unknown[] => {
  try {
    return [JSON.parse(line)];
  } catch {
    return [];
  }
};
