import { Problem } from "@concordat/json";
import type { Schema, Uuid } from "@concordat/replica";
import type { EntryRules } from "./entry-rules.js";
import type { ImportRow } from "./import-request.js";
import { textOf } from "./print.js";

/**
 * Tracks the unique values that a dry run has written. The database cannot detect duplicates across batches, because
 * each batch of a dry run is rolled back.
 */
export class TriedValues {
  readonly #owners = new Map<string, Uuid>();

  /**
   * Records a row's unique values. Throws an `invalid_body` problem if an earlier row has any of these values.
   *
   * @param schema the settings of the row's columns, if some columns have declared names.
   */
  add(
    rules: Pick<EntryRules, "isGlobal" | "of">,
    uuid: Uuid,
    { attributes }: ImportRow,
    schema: Schema = rules.of(attributes),
  ): void {
    for (const [name, json] of Object.entries(attributes)) {
      const rule = Object.hasOwn(schema, name) ? schema[name] : undefined;
      if (json === null || rule?.unique !== true || "uniqueWith" in rule) continue;
      const value = textOf([rules.isGlobal(name) ? null : (attributes.kind ?? null), name, json]);
      if ((this.#owners.get(value) ?? uuid) !== uuid)
        throw new Problem("invalid_body", `${name} must be unique, but an earlier line also has ${textOf(json)}.`);
      this.#owners.set(value, uuid);
    }
  }
}
