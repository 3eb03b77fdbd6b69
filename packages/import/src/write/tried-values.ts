import { Problem } from "@concordat/json";
import type { Uuid } from "@concordat/replica";
import type { EntryRules } from "./entry-rules.js";
import type { ImportRow } from "./import-request.js";
import { textOf } from "./print.js";

/**
 * The values of unique attributes that a dry run has written and rolled back. The database cannot detect a duplicate
 * across two batches, because each batch is rolled back.
 */
export class TriedValues {
  readonly #owners = new Map<string, Uuid>();

  /** Records a row's unique values. Throws the problem `invalid_body` if an earlier row has one of these values. */
  add(rules: EntryRules, uuid: Uuid, { attributes }: ImportRow): void {
    const schema = rules.of(attributes);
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
