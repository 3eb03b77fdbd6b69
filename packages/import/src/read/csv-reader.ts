import { type CsvError, Parser } from "csv-parse";
import { ENTRY_BYTES_MAX } from "./row.js";

export interface CsvRow {
  readonly record: readonly string[];
  /** On which it ends. */
  readonly line: number;
}

/** Reads a table piece by piece, and collects its rows. A stream or `on_record` would take twice the time. */
export class CsvReader extends Parser {
  readonly rows: CsvRow[] = [];
  /** Up to the first quote, lines are only split, which is five times as fast. This is the one that has not ended. */
  #unsplit: string | undefined = "";
  #linesSplit = 0;

  constructor(private readonly delimiter: string) {
    const relaxed = { relax_column_count: true, relax_quotes: true, trim: true };
    super({ ...relaxed, delimiter, record_delimiter: ["\r\n", "\n", "\r"], max_record_size: ENTRY_BYTES_MAX });
  }

  /** @param piece `undefined` at the end of the text @returns the code of the mistake, if the text has one */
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

/** The parser takes a longer line, and knows when it is too long. */
const LINE_MAX = 64 * 1024;
