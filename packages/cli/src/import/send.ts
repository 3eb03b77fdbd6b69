import { setImmediate } from "node:timers/promises";
import { TextError } from "@concordat/config";
import type { Uuid } from "@concordat/crdt";
import type { ImportedRows, ImportRequest, RowOutcome } from "@concordat/http-api/imports";
import type { Row } from "./row.js";
import { RowIdentity } from "./row-identity.js";
import { SeenUuids } from "./seen-uuids.js";

/** A row as JSON, as the daemon takes it. */
interface RowText {
  readonly line: number;
  readonly json: string;
  readonly isDerived: boolean;
}

/** Rows that are written together or not at all. */
export type ImportBatch = readonly RowText[];

export interface SendOptions {
  readonly request: Omit<ImportRequest, "line" | "rows">;
  /** Posts to a route below `/imports`. */
  readonly post: <Answer>(route: string, body: unknown) => Promise<Answer>;
  /** The uuids of the entries to import; all by default. */
  readonly only?: ReadonlySet<string> | undefined;
  /** The import of 0.1.0 that began with this file. */
  readonly released?: Uuid | undefined;
  readonly onAnswer?: (sent: SentRows, batch: ImportBatch, answer: ImportedRows) => void;
  /** Sends no more batches after it aborts, but waits for the one in transit. */
  readonly signal?: AbortSignal;
}

/** What the rows of a file did. */
export class SentRows {
  readonly counts: Record<RowOutcome, number> = { created: 0, changed: 0, same: 0, kept: 0, deleted: 0 };
  /** The first of each, with the line in `operation`. */
  readonly examples: Pick<ImportedRows, "contested" | "edits"> = { contested: [], edits: [] };
  /** The lines that have the entry of an earlier line. */
  readonly doubled: { count: number; firstLine: number } = { count: 0, firstLine: 0 };
  imported = 0;
  unlike = 0;
  withUnread = 0;
  /** Every row up to this line is imported, or part of the failure. */
  lastLineSent = 0;
  failure?: { readonly batch: ImportBatch; readonly error: unknown };
  badRow?: TextError;

  /** @param isDoubled whether an earlier row had this entry */
  add(batch: ImportBatch, answer: ImportedRows, isDoubled: (row: RowText, uuid: Uuid) => boolean): void {
    this.imported += batch.length;
    this.unlike += answer.unlike;
    for (const outcome of answer.outcomes) this.counts[outcome] += 1;
    for (const kind of ["contested", "edits"] as const)
      for (const one of answer[kind].slice(0, EXAMPLES_MAX - this.examples[kind].length))
        this.examples[kind].push({ ...one, operation: batch[one.operation]?.line ?? 0 });
    const doubled = batch.filter((row, at) => isDoubled(row, answer.uuids[at] as Uuid));
    this.doubled.count += doubled.length;
    this.doubled.firstLine ||= doubled[0]?.line ?? 0;
  }
}

const EXAMPLES_MAX = 10;
/**
 * Many entries share the cost of a transaction. With more, the daemon holds up other requests for longer, needs more
 * memory, and is no faster.
 */
const BATCH_ROWS_MAX = 500;
/** In UTF-16 units of JSON. Far below the daemon's limit for a request, unless one entry is larger. */
const BATCH_CHARACTERS_MAX = 1024 * 1024;
/** Rows that follow from others, as hidden values and additions do, wait for those, up to this much JSON. */
const HELD_CHARACTERS_MAX = 64 * 1024 * 1024;

/** Sends rows in their order, and reads a batch while the one before is written. Stops at a bad row or a failure. */
export const sendRows = async (rows: AsyncIterable<Row>, options: SendOptions): Promise<SentRows> => {
  const { request, post, onAnswer, signal } = options;
  const [sent, seen] = [new SentRows(), new SeenUuids()];
  // Without a key, each row of a list has a uuid of its own.
  const isDoubled = (row: RowText, uuid: Uuid): boolean => (!row.isDerived || !!request.key) && seen.add(uuid);
  const send = async (batch: ImportBatch): Promise<void> => {
    const line = batch.at(-1)?.line ?? 0;
    sent.lastLineSent = Math.max(sent.lastLineSent, line);
    const body = `${JSON.stringify({ ...request, line }).slice(0, -1)},"rows":[${batch.map(({ json }) => json).join()}]}`;
    const answer = await post<ImportedRows>("rows", body);
    sent.add(batch, answer, isDoubled);
    onAnswer?.(sent, batch, answer);
  };
  let inFlight: Promise<unknown> | undefined;
  try {
    for await (const batch of batchesOf(rows, options, sent)) {
      await inFlight;
      if (sent.failure || signal?.aborted) break;
      inFlight = send(batch).catch((error: unknown) => Object.assign(sent, { failure: { batch, error } }));
      // The request leaves only when the event loop turns.
      await setImmediate();
    }
  } finally {
    await inFlight;
  }
  return sent;
};

async function* batchesOf(
  rows: AsyncIterable<Row>,
  { request, only, released }: SendOptions,
  sent: SentRows,
): AsyncGenerator<ImportBatch> {
  const identity = new RowIdentity(request, released);
  const [ready, held] = [new Batches(), new Batches()];
  try {
    for await (const row of rows) {
      if (only && !only.has(row.uuid ?? "")) continue;
      if (row.hasUnread) sent.withUnread += 1;
      const isHeld = (row.hiddenValues || row.isAddition) && held.characters < HELD_CHARACTERS_MAX;
      (isHeld ? held : ready).add(textOfRow(row, identity));
      if (ready.all.length > 1) yield* ready.all.splice(0, 1);
    }
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    sent.badRow = error;
  }
  yield* sent.badRow ? ready.all : [...ready.all, ...held.all];
}

/** A large row is a batch by itself, so that only it fails if it is too large. */
class Batches {
  readonly all: RowText[][] = [];
  characters = 0;
  /** The characters before the last batch. */
  #before = 0;

  add(row: RowText): void {
    const fits = this.characters - this.#before + row.json.length <= BATCH_CHARACTERS_MAX;
    if (!fits || (this.all.at(-1)?.length ?? BATCH_ROWS_MAX) === BATCH_ROWS_MAX) {
      this.all.push([]);
      this.#before = this.characters;
    }
    this.all.at(-1)?.push(row);
    this.characters += row.json.length;
  }
}

const textOfRow = (row: Row, identity: RowIdentity): RowText => {
  const { line, attributes, isPart, base, since, isAddition, hiddenValues, exported, state } = row;
  const [uuid, former] = row.uuid === undefined ? identity.uuidsOf(row) : [row.uuid];
  const isDerived = former && true;
  const all = { uuid, attributes, isDerived, former, isPart, base, since, isAddition, hiddenValues, exported, state };
  return { line, json: JSON.stringify(all), isDerived: isDerived ?? false };
};
