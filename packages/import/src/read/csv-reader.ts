import { type CsvError, Parser } from "csv-parse";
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
   * The incomplete last line, or `undefined` once the full parser has taken control. Until the first quote appears,
   * lines are simply split, which is five times faster.
   */
  #unsplit: string | undefined = "";
  #linesSplit = 0;

  constructor(private readonly delimiter: string) {
    const relaxed = { relax_column_count: true, relax_quotes: true, trim: true };
    super({ ...relaxed, delimiter, record_delimiter: ["\r\n", "\n", "\r"], max_record_size: ENTRY_BYTES_MAX });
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

  override push(record: string[]): true {
    this.rows.push({ record, line: this.#linesSplit + this.info.lines });
    return true;
  }
}

/** Lines longer than this go to the full parser, which enforces the size limit. */
const LINE_MAX = 64 * 1024;
