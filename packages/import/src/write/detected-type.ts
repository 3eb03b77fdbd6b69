import type { Json } from "@concordat/json";

/** Finds the schema type that accepts all values of an attribute. */
export class DetectedType {
  readonly #types = new Set<string>();

  add(json: Json): void {
    this.#types.add(Number.isSafeInteger(json) ? "integer" : typeof json);
  }

  /** The type's name. It is `undefined` without values, and `json` if no narrower type accepts all values. */
  get name(): string | undefined {
    const [type, other] = [...this.#types].filter((one) => one !== "integer" || !this.#types.has("number"));
    return other || type === "object" ? "json" : type;
  }
}
