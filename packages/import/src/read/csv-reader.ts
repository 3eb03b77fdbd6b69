import { type CsvError, type Options, Parser } from "csv-parse";
import { parse } from "csv-parse/sync";
import { DEFAULT_NULLS, literalCell } from "../cell/cell.js";
import { ENTRY_BYTES_MAX } from "./row.js";

export interface CsvRow {
  readonly record: readonly string[];
  /** The number of the line on which the row ends. */
  readonly line: number;
}

/** Parses CSV chunk by chunk and collects the rows. Using a stream or `on_record` would take twice as long. */
export class CsvReader extends Parser {
  readonly rows: CsvRow[] = [];
  /**
   * The incomplete last line, or `undefined` once the reader has switched to the full parser. Lines are split
   * directly, which is several times faster, until a cell contains a line break or an irregular quote.
   */
  #unsplit: string | undefined = "";
  #linesSplit = 0;

  /**
   * @param nulls the cell values that represent a missing value. If such a cell is quoted, the reader returns it as
   * literal text.
   */
  constructor(
    private readonly delimiter: string,
    private readonly nulls = DEFAULT_NULLS,
  ) {
    super({ ...optionsFor(delimiter), raw: true });
  }

  /**
   * Parses the next chunk.
   *
   * @param piece the chunk, or `undefined` at the end of the input
   * @returns the parser's error code if the input is malformed
   */
  feed(piece: string | undefined): CsvError["code"] | undefined {
    const text = (this.#unsplit ?? "") + (piece ?? "");
    const maySplit = (this.#unsplit?.length ?? LINE_MAX) < LINE_MAX && piece !== undefined;
    this.#unsplit = maySplit ? this.#splitLines(text) : undefined;
    let failure: unknown;
    const done = (error: unknown): void => {
      failure ??= error;
    };
    if (this.#unsplit === undefined) this._transform(Buffer.from(text), "utf8", done);
    if (piece === undefined) this._flush(done);
    return (failure as CsvError | undefined)?.code;
  }

  override push({ record, raw }: { readonly record: string[]; readonly raw: string }): true {
    const hasLiterals = record.some((cell) => this.#isQuotedNull(cell, raw));
    const line = this.#linesSplit + this.info.lines;
    this.rows.push({ record: hasLiterals ? this.#withLiterals(record, raw) : record, line });
    return true;
  }

  /** Adds the complete lines of `text`, and returns the rest. Adds nothing if a line needs the full parser. */
  #splitLines(text: string): string | undefined {
    const lines = text.split(/\r\n|\n|\r(?!$)/);
    const rest = lines.pop();
    const records = lines.map((line) => (line.length > LINE_MAX ? undefined : this.#splitCells(line)));
    if (!records.every((record) => record !== undefined)) return undefined;
    for (const record of records) this.rows.push({ record, line: ++this.#linesSplit });
    return rest;
  }

  /** Returns the cells of a line, or `undefined` unless each cell is either free of quotes or enclosed in quotes. */
  #splitCells(line: string): string[] | undefined {
    const { delimiter } = this;
    const cells: string[] = [];
    for (let start = 0, end = 0; start <= line.length; start = end + delimiter.length) {
      if (line.startsWith('"', start)) {
        end = quotedCellEnd(line, start);
        if (end < 0 || (end < line.length && !line.startsWith(delimiter, end))) return undefined;
        const cell = line.slice(start + 1, end - 1).replaceAll('""', '"');
        cells.push(this.#isQuotedNull(cell, line) ? literalCell(cell) : cell);
      } else {
        const next = line.indexOf(delimiter, start);
        end = next < 0 ? line.length : next;
        const cell = line.slice(start, end);
        if (cell.includes('"')) return undefined;
        cells.push(cell.trim());
      }
    }
    return cells;
  }

  /** Returns whether a cell spells a missing value, and that spelling occurs in quotes in the row. */
  #isQuotedNull(cell: string, raw: string): boolean {
    return cell !== "" && this.nulls.includes(cell) && raw.includes(`"${cell}"`);
  }

  /**
   * Reparses a row to find out which of its cells are quoted. Requesting that information for every cell in the file
   * would be much slower.
   */
  #withLiterals(record: readonly string[], raw: string): readonly string[] {
    const quoted = new Set<number>();
    parse(raw, {
      ...optionsFor(this.delimiter),
      cast: (cell, { quoting, index }) => {
        if (quoting && cell !== "" && this.nulls.includes(cell)) quoted.add(index);
        return cell;
      },
    });
    return record.map((cell, index) => (quoted.has(index) ? literalCell(cell) : cell));
  }
}

/** Returns the offset after the closing quote of the cell at `start`, or -1 if the cell is not closed. */
const quotedCellEnd = (line: string, start: number): number => {
  let quote = line.indexOf('"', start + 1);
  while (quote >= 0 && line.startsWith('"', quote + 1)) quote = line.indexOf('"', quote + 2);
  return quote < 0 ? -1 : quote + 1;
};

const optionsFor = (delimiter: string): Options => ({
  delimiter,
  record_delimiter: ["\r\n", "\n", "\r"],
  max_record_size: ENTRY_BYTES_MAX,
  relax_column_count: true,
  relax_quotes: true,
  trim: true,
});

/** Lines longer than this are passed to the full parser, which enforces the size limit. */
const LINE_MAX = 64 * 1024;
