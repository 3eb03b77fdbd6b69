import type { JsonObject } from "@concordat/json";
import { HashIndex } from "./hash-index.js";
import { Spool, type SpoolOptions } from "./spool.js";

type NamedRow = readonly [name: string, attributes: JsonObject];

/** The rows of the edition that `--previous` names, by the string that identifies each row in every edition. */
export class PreviousRows {
  readonly #rows: Spool<NamedRow>;
  readonly #index = new HashIndex();

  constructor(options: SpoolOptions) {
    this.#rows = new Spool(options);
  }

  add(rows: readonly NamedRow[]): void {
    for (const [at, [name]] of rows.entries()) this.#index.add(name, this.#rows.length + at);
    this.#rows.append(rows);
  }

  get(name: string): JsonObject | undefined {
    for (const at of this.#index.find(name)) {
      const [found, attributes] = this.#rows.at(at);
      if (found === name) return attributes;
    }
    return undefined;
  }

  close(): void {
    this.#rows.close();
  }
}
