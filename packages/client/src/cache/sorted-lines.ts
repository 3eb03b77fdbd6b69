/**
 * Sorts many lines in little memory. Each run of lines is sorted and joined into one string, which takes a fraction of
 * the memory of separate strings. The iterator merges the runs, and releases them.
 */
export class SortedLines {
  readonly #runs: string[] = [];
  #open: string[] = [];

  constructor(private readonly runCount: number) {}

  add(line: string): void {
    if (this.#open.push(line) >= this.runCount) this.#closeRun();
  }

  *[Symbol.iterator](): Generator<string> {
    this.#closeRun();
    const cursors = this.#runs.splice(0).map((text) => advance({ text, start: 0, line: "" }));
    while (cursors.length > 0) {
      const least = cursors.reduce((one, other) => (one.line < other.line ? one : other));
      yield least.line;
      if (least.start < least.text.length) advance(least);
      else cursors.splice(cursors.indexOf(least), 1);
    }
  }

  #closeRun(): void {
    if (this.#open.length > 0) this.#runs.push([...this.#open.sort(), ""].join("\n"));
    this.#open = [];
  }
}

interface Cursor {
  readonly text: string;
  /** The offset of the line that follows `line`. */
  start: number;
  line: string;
}

const advance = (cursor: Cursor): Cursor => {
  const end = cursor.text.indexOf("\n", cursor.start);
  cursor.line = cursor.text.slice(cursor.start, end);
  cursor.start = end + 1;
  return cursor;
};
