// A row without a key gets a UUID that is derived from its interpreted cells, so a new declaration or flag can make it
// look new. Reading the file again as earlier imports did gives the UUIDs that those imports derived.
import type { Uuid } from "@concordat/crdt";
import type { ImportedRows } from "../write/import-request.js";
import {
  type FileReading,
  haveSameAttributes,
  mayShareRows,
  rereadRows,
  untilUnreadable,
  withOppositeDecimal,
} from "./file-reading.js";
import type { OpenedImport } from "./open-import.js";
import type { Row } from "./row.js";
import { RowIdentity } from "./row-identity.js";
import { Batches, encodeRequest, type SendOptions } from "./send.js";
import type { ImportBatch, SentRows, UncertainRow } from "./sent-rows.js";

export interface EarlierRows {
  /** The entries to update, by the UUIDs that the current reading derives for their rows. */
  readonly entries: ReadonlyMap<Uuid, Uuid>;
  readonly uncertain?: UncertainRow;
}

/**
 * Finds the entries of the rows that look new only because the file is now read differently.
 *
 * @param sent the result of comparing the file with the database
 */
export const findEarlierRows = async (
  opened: OpenedImport,
  sending: SendOptions,
  sent: SentRows,
): Promise<EarlierRows> => {
  const { reading: ownText, replaces, restarts } = sending.request;
  const { readings: recorded, counts, matchedRows, sharedRow } = sent;
  const { rereading } = opened;
  if (!ownText || !recorded || !rereading || sent.failure) return { entries: new Map() };
  const own: FileReading = JSON.parse(ownText);
  const trusted: FileReading[] = [];
  const doubtful: FileReading[] = [];
  for (const text of new Set([...recorded, ...rereading.guesses.map((guess) => JSON.stringify(guess))])) {
    const reading: FileReading = JSON.parse(text);
    if (text === ownText || !mayShareRows(own, reading)) continue;
    const isTrusted = haveSameAttributes(own, reading) && (recorded.includes(text) || replaces);
    // With the opposite decimal separator, 1.500 in this file would match 1500 from an unrelated file.
    const aligned = replaces ? undefined : withOppositeDecimal(own, reading);
    if (isTrusted && JSON.stringify(aligned) !== ownText) trusted.push(aligned ?? reading);
    if ((!isTrusted || aligned) && restarts !== "all") doubtful.push(reading);
  }
  if (sharedRow && trusted.length > 0 && counts.changed > 0) return { entries: new Map(), uncertain: sharedRow };
  if (counts.created === 0) return { entries: new Map() };

  const search: Search = (reading, isWanted) => {
    const pairs = pairRows(opened.rowsBefore(), rereadRows(rereading.textIn(reading.encoding), reading), sending);
    return lookUp(batchesToLookUp(pairs, isWanted), sending);
  };
  const entries = await assignEntries(search, own, trusted, sent);
  const assigned = new Set(entries.values());
  const isNew = (pair: RowPair): boolean => differs(pair) && !matchedRows.has(pair.uuid) && !entries.has(pair.uuid);
  for (const reading of entries.size < counts.created ? doubtful : [])
    for await (const { line, entry, isDeleted } of search(reading, isNew)) {
      if (isDeleted || assigned.has(entry) || sent.hasEntry(entry)) continue;
      const cause = withOppositeDecimal(own, reading) ? "decimal" : "unrecorded";
      return { entries, uncertain: { line, entry, cause: haveSameAttributes(own, reading) ? cause : "renamed" } };
    }
  return { entries };
};

/** Yields the entries that some of the rows have in one reading. */
type Search = (reading: FileReading, isWanted: (pair: RowPair) => boolean) => AsyncIterable<FoundRow>;

interface FoundRow {
  readonly line: number;
  /** The UUID that the current reading derives. */
  readonly row: Uuid;
  readonly entry: Uuid;
  readonly isDeleted: boolean;
}

/**
 * Gives each new row an entry that it has in an earlier reading. If two rows are identical in only some readings, one
 * row may have taken the other row's entry. The other row then gets the entry that was left over.
 */
const assignEntries = async (
  search: Search,
  own: FileReading,
  readings: readonly FileReading[],
  sent: SentRows,
): Promise<Map<Uuid, Uuid>> => {
  const candidatesByRow = new Map<Uuid | undefined, readonly Uuid[]>();
  const collect = async (isWanted: (pair: RowPair) => boolean): Promise<void> => {
    for (const reading of readings)
      for await (const { row, entry } of search(reading, (pair) => differs(pair) && isWanted(pair)))
        candidatesByRow.set(row, [...(candidatesByRow.get(row) ?? []), entry]);
  };
  const isMatched = ({ uuid }: RowPair): boolean => sent.matchedRows.has(uuid);
  await collect((pair) => !isMatched(pair));
  const newRows = [...candidatesByRow.keys()] as Uuid[];
  const rowByEntry = new Map<Uuid, Uuid>();
  if ([...candidatesByRow.values()].some((candidates) => candidates.some((entry) => sent.hasEntry(entry)))) {
    await collect(isMatched);
    for await (const { row, entry } of search(own, isMatched)) rowByEntry.set(entry, row);
  }
  const entries = new Map<Uuid, Uuid>();
  for (const row of newRows) {
    const reachable = new Set(candidatesByRow.get(row));
    for (const entry of reachable) {
      if (!rowByEntry.has(entry) && !sent.hasEntry(entry)) {
        rowByEntry.set(entry, row);
        entries.set(row, entry);
        break;
      }
      for (const other of candidatesByRow.get(rowByEntry.get(entry)) ?? []) reachable.add(other);
    }
  }
  return entries;
};

/** A row with its derived UUID, and with its identity in an earlier reading. */
interface RowPair {
  readonly row: Row;
  readonly uuid: Uuid;
  readonly earlier: ReturnType<RowIdentity["of"]>;
}

const differs = ({ uuid, earlier }: RowPair): boolean => uuid !== earlier.uuid;

/** Pairs the rows of two readings by their lines, except the rows that have UUIDs of their own. */
async function* pairRows(
  rows: AsyncIterable<Row>,
  earlierRows: AsyncGenerator<Row>,
  { request }: SendOptions,
): AsyncGenerator<RowPair> {
  const identity = new RowIdentity(request.file, request);
  const earlierIdentity = new RowIdentity(request.file, request);
  try {
    let other = await earlierRows.next();
    for await (const row of untilUnreadable(rows)) {
      const uuid = row.uuid ? undefined : identity.of(row).uuid;
      while (!other.done && other.value.line < row.line) other = await earlierRows.next();
      if (other.done) return;
      if (other.value.line > row.line) continue;
      const earlier = other.value.uuid ? undefined : earlierIdentity.of(other.value);
      if (uuid && earlier) yield { row, uuid, earlier };
      other = await earlierRows.next();
    }
  } finally {
    await earlierRows.return(undefined);
  }
}

async function* batchesToLookUp(
  pairs: AsyncIterable<RowPair>,
  isWanted: (pair: RowPair) => boolean,
): AsyncGenerator<ImportBatch> {
  const batches = new Batches();
  for await (const pair of pairs) {
    if (!isWanted(pair)) continue;
    const { row, uuid, earlier } = pair;
    const { attributes, isPart, isStored } = row;
    const json = JSON.stringify({ ...earlier, attributes, isPart, isStored, isDerived: true });
    batches.add({ line: row.line, json, derived: uuid, isExported: false });
    if (batches.all.length > 1) yield* batches.all.splice(0, 1);
  }
  yield* batches.all;
}

async function* lookUp(batches: AsyncIterable<ImportBatch>, { post, request }: SendOptions): AsyncGenerator<FoundRow> {
  const head = { ...request, line: 0, isPlan: true, references: undefined, replaces: false };
  for await (const batch of batches) {
    const rows = batch.map(({ json }) => json);
    const { outcomes, uuids } = await post<ImportedRows>("rows", encodeRequest(head, rows));
    for (const [at, { derived, line }] of batch.entries())
      if (outcomes[at] !== "created")
        yield { line, row: derived as Uuid, entry: uuids[at] as Uuid, isDeleted: outcomes[at] === "deleted" };
  }
}
