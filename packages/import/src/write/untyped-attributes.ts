import { valueToJson } from "@concordat/json";
import { declaredKinds, type Replica } from "@concordat/replica";
import { DetectedType } from "./detected-type.js";
import { sampleKind } from "./sample-entries.js";

/** A register that is declared without a type. */
export interface UntypedAttribute {
  readonly kind: string;
  readonly attribute: string;
  /** The type of the sampled values, or `undefined` if there are none. */
  readonly type?: string | undefined;
}

/** The number of entries to sample for each kind. The limit bounds the cost in a large database. */
const ENTRIES_MAX = 1_000;

/** Lists the attributes of the given kinds that Parquet files hold as JSON only because they have no type. */
export const untypedAttributes = async (replica: Replica, kinds: readonly string[]): Promise<UntypedAttribute[]> => {
  const found: UntypedAttribute[] = [];
  for (const kind of declaredKinds(replica).filter(({ name }) => kinds.includes(name))) {
    const types = Object.entries(kind.schema)
      .filter(([, { merge = "register", reference, type }]) => merge === "register" && !reference && !type)
      .map(([attribute]) => [attribute, new DetectedType()] as const);
    if (types.length === 0) continue;
    for await (const entry of sampleKind(replica, kind, ENTRIES_MAX)) {
      for (const [attribute, type] of types) {
        const value = entry.attributes[attribute];
        if (value !== undefined) type.add(valueToJson(value));
      }
    }
    found.push(...types.map(([attribute, type]) => ({ kind: kind.name, attribute, type: type.name })));
  }
  return found;
};
