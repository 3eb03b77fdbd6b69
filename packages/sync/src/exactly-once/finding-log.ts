/** How much one request may log about its findings. A client can cause a finding with every counter that it names. */
const BYTES_MAX = 40_000;

/** Logs the findings of one request, up to a limit. */
export class FindingLog {
  #bytes = 0;
  #omittedCount = 0;

  constructor(private readonly onWarning: (message: string) => void) {}

  /** Whether the request should leave its further transactions to the next request, which can log their findings. */
  get isFilling(): boolean {
    return this.#bytes > BYTES_MAX / 2;
  }

  write(warnings: readonly string[]): void {
    for (const warning of warnings) {
      this.#bytes += Buffer.byteLength(warning);
      if (this.#bytes <= BYTES_MAX) this.onWarning(warning);
      else this.#omittedCount += 1;
    }
  }

  end(user: string): void {
    if (this.#omittedCount === 0) return;
    this.onWarning(
      `createSync: The resent writes of the user ${JSON.stringify(user)} may be out of order in at least ` +
        `${this.#omittedCount} more attributes, which the log does not name. Check that user's recent writes.`,
    );
  }
}
