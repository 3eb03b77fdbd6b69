/** Bounds the memory for remembering what has been reported. Beyond this number, warnings are repeated. */
const WARNINGS_MAX = 10_000;

/** Passes on only the first warning about each mistake. */
export class DistinctWarnings {
  readonly #warned = new Set<string>();

  constructor(private readonly onWarning: (message: string) => void) {}

  warn(mistake: string, message: string): void {
    if (!this.#warned.has(mistake)) this.onWarning(`createSync: ${message}`);
    if (this.#warned.add(mistake).size > WARNINGS_MAX) this.#warned.clear();
  }
}
