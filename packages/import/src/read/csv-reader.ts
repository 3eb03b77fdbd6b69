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
   * The incomplete last line, or `undefined` once the reader has switched to the full parser. Until the first quote
   * appears, lines are simply split, which is five times faster.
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
    const isPlain = (this.#unsplit?.length ?? LINE_MAX) < LINE_MAX && piece?.includes('"') === false;
    const lines = isPlain ? text.split(/\r\n|\n|\r(?!$)/) : [];
    this.#unsplit = lines.pop();
    for (const raw of lines)
      this.rows.push({ record: raw.split(this.delimiter).map((cell) => cell.trim()), line: ++this.#linesSplit });
    let failure: unknown;
    const done = (error: unknown): void => {
      failure ??= error;
    };
    if (!isPlain) this._transform(Buffer.from(text), "utf8", done);
    if (piece === undefined) this._flush(done);
    return (failure as CsvError | undefined)?.code;
  }

  override push({ record, raw }: { readonly record: string[]; readonly raw: string }): true {
    const isQuotedNull = (cell: string): boolean =>
      cell !== "" && this.nulls.includes(cell) && raw.includes(`"${cell}"`);
    const line = this.#linesSplit + this.info.lines;
    this.rows.push({ record: record.some(isQuotedNull) ? this.#withLiterals(record, raw) : record, line });
    return true;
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
