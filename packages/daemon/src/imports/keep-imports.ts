import { readdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import type { JsonObject } from "@concordat/http-api/json";
import { forgetImports, type ImportSummary, noteReleasedWrite, withNotes } from "@concordat/import/write";
import type { Replica, Uuid } from "@concordat/replica";
import { readableContent } from "@concordat/system/files";

/**
 * How long import records are kept. This matches the default tombstone lifetime, so the old values in an import record
 * are not kept much longer than the tombstone of a deleted entry.
 */
const KEPT_MS = 7 * 24 * 3_600_000;

/**
 * Expires old import records every hour until `signal` aborts. It also migrates the record files that versions up to
 * 0.2.0 kept in `<db_path>/imports`, and deletes each file afterwards. Unreadable files are left alone. This function
 * never rejects.
 */
export const keepImports = async (replica: Replica, dbPath: string, signal: AbortSignal): Promise<void> => {
  const forget = (): Promise<void> => forgetImports(replica, Date.now() - KEPT_MS).catch(() => undefined);
  const timer = setInterval(forget, 3_600_000).unref();
  signal.addEventListener("abort", () => clearInterval(timer));
  const records: ReleasedRecord[] = [];
  for (const name of await readdir(join(dbPath, "imports")).catch(() => [])) {
    const record = await readRecord(join(dbPath, "imports", name)).catch(() => undefined);
    if (record) records.push(record);
  }
  // Migrate the newest import first, because its record of replaced values reveals the values that an earlier import
  // wrote.
  records.sort((one, other) => (one.summary.startedAt < other.summary.startedAt ? 1 : -1));
  for (const record of records) await migrateRecord(replica, record).catch(() => undefined);
};

/** A line of a 0.2.0 record file, which describes either one transaction or the import's final state. */
interface ReleasedLine extends Partial<ImportSummary> {
  readonly atMicros: number;
  readonly entries?: readonly ReleasedEntry[];
}

interface ReleasedEntry {
  readonly uuid: Uuid;
  readonly before?: { attributes: JsonObject; hiddenValues?: JsonObject; modifiedMicros: number };
}

interface ReleasedRecord {
  readonly path: string;
  readonly summary: ImportSummary;
}

/** Parses a record file, skipping the last line if it was truncated by an interruption. */
const linesOf = async (path: string): Promise<ReleasedLine[]> =>
  (await readFile(path, "utf8")).split("\n").flatMap(parsedLine) as ReleasedLine[];

const readRecord = async (path: string): Promise<ReleasedRecord> => {
  const [head, ...lines] = await linesOf(path);
  const later = lines.map(({ atMicros: _, entries: __, ...more }) => more);
  return { path, summary: Object.assign({}, readableContent(head, "importRecord", path), ...later) };
};

const migrateRecord = async (replica: Replica, { path, summary }: ReleasedRecord): Promise<void> => {
  for (const { atMicros, entries = [] } of (await linesOf(path)).slice(1).reverse())
    await withNotes(replica, async (notes) => {
      const there: Uuid[] = [];
      for (const { uuid, before } of entries) {
        const life = await notes.lifeOf(uuid);
        const note = await notes.of(uuid);
        if (life === undefined && before === undefined && summary.undoneAt) note.isTakenBack = true;
        if (life === undefined) continue;
        there.push(uuid);
        const former = before && { ...before, attributes: { ...before.hiddenValues, ...before.attributes } };
        noteReleasedWrite(note, life, { run: summary.id, atMicros, before: former });
      }
      // Each line was written before its transaction was committed, so the line may describe a commit that failed.
      if (there.length > 0) notes.noteRun(summary, there, atMicros);
    });
  await rm(path);
};

const parsedLine = (line: string): unknown[] => {
  try {
    return [JSON.parse(line)];
  } catch {
    return [];
  }
};
