import { setImmediate as nextTurn } from "node:timers/promises";
import { gunzipSync, gzipSync } from "node:zlib";
import { parquetMetadata, parquetRead } from "hyparquet";
import { ByteWriter, ParquetWriter } from "hyparquet-writer";
import type { Cell, TableColumns, TableRow } from "./table-columns.js";

/** A row group is encoded without yielding to the event loop, so row groups are small. */
const GROUP_ROWS = 1_000;

type Pages = AsyncIterable<readonly TableRow[]> | Iterable<readonly TableRow[]>;

/** Encodes rows as a Parquet file, and yields the bytes of one row group at a time. */
export async function* encodeParquet(columns: TableColumns, pages: Pages): AsyncGenerator<Uint8Array> {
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
      const rows = page.slice(start, start + GROUP_ROWS).map((row) => columns.cellsOf(row));
      await nextTurn();
      const columnData = elements.map(({ name }, at) => ({ name, data: rows.map((cells) => cells[at]) }));
      await file.write({ columnData, rowGroupSize: GROUP_ROWS });
      yield takeBytes();
    }
  await file.finish();
  yield takeBytes();
}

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
): Promise<boolean> => {
  const file = new Uint8Array(bytes).buffer;
  const metadata = parquetMetadata(file);
  if (Number(metadata.num_rows) !== rows.length) return false;
  for (let rowStart = 0; rowStart < rows.length; rowStart += GROUP_ROWS) {
    const group = rows.slice(rowStart, rowStart + GROUP_ROWS);
    const rowEnd = rowStart + group.length;
    const found = await new Promise<unknown[][]>((onComplete, reject) => {
      parquetRead({ ...AS_CELLS, file, metadata, rowStart, rowEnd, onComplete }).catch(reject);
    });
    await nextTurn();
    const isEqual = (row: TableRow, index: number): boolean =>
      columns.cellsOf(row).every((cell, at) => isSameCell(cell, found[index]?.[at]));
    if (!group.every(isEqual)) return false;
    await nextTurn();
  }
  return true;
};

const isSameCell = (cell: Cell, found: unknown): boolean =>
  cell instanceof Uint8Array && found instanceof Uint8Array ? Buffer.compare(cell, found) === 0 : cell === found;
