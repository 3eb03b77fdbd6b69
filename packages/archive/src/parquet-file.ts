import { setImmediate as nextTurn } from "node:timers/promises";
import { gunzipSync, gzipSync } from "node:zlib";
import { parquetMetadata, parquetRead, type RowGroup } from "hyparquet";
import { ByteWriter, ParquetWriter } from "hyparquet-writer";
import type { Cell, TableColumns, TableRow } from "./table-columns.js";

/** One column of a row group is encoded or decoded without a pause, so row groups are small. */
const GROUP_ROWS = 1_000;
/** The number of rows that are converted to cells without a pause. */
const STEP_ROWS = 100;

type Pages = AsyncIterable<readonly TableRow[]> | Iterable<readonly TableRow[]>;

/** Lets other work run between two short steps. */
type Pause = () => Promise<unknown>;

/** Encodes rows as a Parquet file, and yields the bytes of one row group at a time. */
export async function* encodeParquet(
  columns: TableColumns,
  pages: Pages,
  pause: Pause = nextTurn,
): AsyncGenerator<Uint8Array> {
  const { elements } = columns;
  const writer = new ByteWriter();
  const schema = [{ name: "root", num_children: elements.length }, ...elements];
  const file = new ParquetWriter({ writer, schema, codec: "GZIP", compressors: { GZIP: (bytes) => gzipSync(bytes) } });
  const takeBytes = (): Uint8Array => {
    const bytes = new Uint8Array(writer.getBuffer());
    writer.index = 0;
    return bytes;
  };
  for await (const page of pages)
    for (let start = 0; start < page.length; start += GROUP_ROWS) {
      const rows = await cellsOfRows(columns, page.slice(start, start + GROUP_ROWS), pause);
      for (const [at, { name }] of elements.entries()) {
        await file.write({ columnData: [{ name, data: rows.map((cells) => cells[at]) }], rowGroupSize: GROUP_ROWS });
        if (at > 0) joinLastGroups(file);
        await pause();
      }
      yield takeBytes();
    }
  await file.finish();
  yield takeBytes();
}

const cellsOfRows = async (columns: TableColumns, rows: readonly TableRow[], pause: Pause): Promise<Cell[][]> => {
  const cells: Cell[][] = [];
  for (const row of rows) if (cells.push(columns.cellsOf(row)) % STEP_ROWS === 0) await pause();
  return cells;
};

/**
 * Moves the columns of the last row group into the group before it. The writer cannot pause within a row group, so each
 * column is written as a group of its own. Groups exist only in the footer, so no bytes have to move.
 */
const joinLastGroups = (file: ParquetWriter): void => {
  const [group, last] = file.row_groups.splice(-2) as [RowGroup, RowGroup];
  file.num_rows -= last.num_rows;
  file.row_groups.push({
    ...group,
    columns: [...group.columns, ...last.columns],
    total_byte_size: group.total_byte_size + last.total_byte_size,
    total_compressed_size: (group.total_compressed_size ?? 0n) + (last.total_compressed_size ?? 0n),
  });
};

const AS_CELLS = {
  utf8: false,
  compressors: { GZIP: (bytes: Uint8Array) => new Uint8Array(gunzipSync(bytes)) },
  parsers: {
    timestampFromMicroseconds: (micros: bigint) => micros,
    dateFromDays: (days: number) => days,
    // The default decoder drops a byte order mark at the start of a string.
    stringFromBytes: (bytes: Uint8Array) => bytes && Buffer.from(bytes).toString(),
  },
};

/** Decodes a file, and returns whether it contains exactly the values of `rows`. Throws if the file is malformed. */
export const hasRows = async (
  bytes: Uint8Array,
  columns: TableColumns,
  rows: readonly TableRow[],
  pause: Pause = nextTurn,
): Promise<boolean> => {
  const file = new Uint8Array(bytes).buffer;
  const metadata = parquetMetadata(file);
  if (Number(metadata.num_rows) !== rows.length) return false;
  for (let rowStart = 0; rowStart < rows.length; rowStart += GROUP_ROWS) {
    const group = await cellsOfRows(columns, rows.slice(rowStart, rowStart + GROUP_ROWS), pause);
    const range = { file, metadata, rowStart, rowEnd: rowStart + group.length };
    for (const [at, { name }] of columns.elements.entries()) {
      const found = await new Promise<unknown[][]>((onComplete, reject) => {
        parquetRead({ ...AS_CELLS, ...range, columns: [name], onComplete }).catch(reject);
      });
      if (!group.every((cells, index) => isSameCell(cells[at] as Cell, found[index]?.[0]))) return false;
      await pause();
    }
  }
  return true;
};

const isSameCell = (cell: Cell, found: unknown): boolean =>
  cell instanceof Uint8Array && found instanceof Uint8Array ? Buffer.compare(cell, found) === 0 : cell === found;
