import { type ServerList, type ServerUuid, UUID_BYTES, uuidToBytes } from "@concordat/crdt";
import { ENTRY_UUID_OFFSET, type PackedRecords, PlainValues, readValue } from "@concordat/protocol";
import { columnName } from "../api/column.js";
import type { CreateHash } from "../api/ports.js";
import type { ValueTypeName } from "../api/value-type.js";
import { hasValidators } from "../constraint/constraints.js";
import { encodedName, indexKeyOf, isOwnIndexed } from "../constraint/indexed-values.js";
import { orderedValue } from "../constraint/ordered-value.js";
import { provesType } from "../constraint/plain-value.js";
import { CLAIM_KEY_BYTES, valueTextOf } from "../constraint/ruled-values.js";
import type { RowRules } from "../database/constraint-index.js";
import { NUMBER_BYTES, SPACES, writeNumber } from "../database/key-space.js";
import { remembered } from "../runtime/remembered.js";
import type { RowRun } from "./row-run.js";

/** The schema's rules for one attribute, in the form that is needed to build index rows. */
interface AttributeRules {
  /** Whether the attribute is a set, map or counter, whose value can only be read from the decoded state. */
  readonly isMerged: boolean;
  readonly isRequired: boolean;
  readonly type: ValueTypeName;
  readonly indexed: string | undefined;
  /** The prefix of the attribute's keys in the ordered index, after the key space byte. */
  readonly ordered: Uint8Array | undefined;
  /** The name under which the attribute's unique values are recorded: the attribute itself, or its column. */
  readonly unique: string | undefined;
}

/**
 * Builds index rows directly from plain records. The rows are the same as those that `BulkRows` builds from decoded
 * states, but decoding would triple the CPU time of a refresh.
 */
export class PlainRows {
  readonly #createHash: CreateHash;
  readonly #values: PlainValues;
  readonly #rules: readonly AttributeRules[];
  readonly #bytesOf = remembered((server) => uuidToBytes(server as ServerUuid));
  readonly #number = new Uint8Array(NUMBER_BYTES);

  /**
   * Returns `undefined` for a schema with references, composite keys, validators or kinds, because those features need
   * the fully decoded entry.
   */
  static of(index: RowRules): PlainRows | undefined {
    const { entryKinds, referring, schema } = index.constraints;
    const hasKeys = Object.values(schema).some(({ uniqueWith }) => uniqueWith);
    const needsState = entryKinds || referring.length > 0 || hasKeys || hasValidators(index.constraints);
    return needsState ? undefined : new PlainRows(index);
  }

  private constructor({ constraints, createHash }: RowRules) {
    const { claimed, merges, named, schema } = constraints;
    this.#createHash = createHash;
    this.#values = new PlainValues(named);
    this.#rules = this.#values.names.map((name) => ({
      isMerged: typeof merges.get(name) === "string",
      isRequired: schema[name]?.required ?? false,
      type: (schema[name]?.type as ValueTypeName | undefined) ?? "json",
      indexed: schema[name]?.index ? columnName("index", "", name) : undefined,
      ordered: schema[name]?.ordered ? encodedName(columnName("ordered", "", name)) : undefined,
      unique: [name, columnName("unique", "", name)].find((one) => claimed.includes(one)),
    }));
  }

  /**
   * Adds the rows of the record at `index`, which must be plain. Returns false and adds nothing if the record has to be
   * decoded.
   *
   * @param servers the server table that the records refer to.
   */
  add(run: RowRun, records: PackedRecords, index: number, servers: ServerList): boolean {
    const { bytes } = records;
    const start = records.startOf(index);
    if (!this.#values.find(bytes, start, records.startOf(index + 1)) || !this.#areSimple(bytes)) return false;
    const uuid = start + ENTRY_UUID_OFFSET;
    for (let at = 0; at < this.#rules.length; at += 1)
      if (this.#values.values[at] !== 0) this.#addValue(run, bytes, uuid, at, servers);
    return true;
  }

  /**
   * Returns whether the entry satisfies the schema, and each of its values is indexed under exactly its stored bytes.
   */
  #areSimple(bytes: Uint8Array): boolean {
    for (let at = 0; at < this.#rules.length; at += 1) {
      const { isMerged, isRequired, type } = this.#rules[at] as AttributeRules;
      const value = this.#values.values[at] as number;
      if (value === 0 && isRequired) return false;
      if (value === 0) continue;
      const first = bytes[value] as number;
      if (isMerged || !isOwnIndexed(first) || !provesType(first, type)) return false;
    }
    return true;
  }

  #addValue(run: RowRun, bytes: Uint8Array, uuid: number, at: number, servers: ServerList): void {
    const { indexed, ordered, unique } = this.#rules[at] as AttributeRules;
    if (!indexed && !ordered && !unique) return;
    const value = bytes.subarray(this.#values.values[at], this.#values.ends[at]);
    if (indexed !== undefined) {
      run.write(indexKeyOf(indexed, value, this.#createHash));
      run.write(bytes, uuid, uuid + UUID_BYTES);
      run.endRow();
    }
    if (ordered) {
      run.write(SPACES.ordered.from);
      run.write(ordered);
      run.write(orderedValue(readValue(value)));
      run.write(bytes, uuid, uuid + UUID_BYTES);
      run.endRow();
    }
    if (unique) {
      run.write(SPACES.unique.from);
      run.writeLatin1(valueTextOf({ attribute: unique, bytes: value }, this.#createHash), CLAIM_KEY_BYTES);
      run.write(bytes, uuid, uuid + UUID_BYTES);
      this.#values.readChangeId(bytes, this.#values.changeIds[at] as number);
      run.write(this.#bytesOf(servers.at(this.#values.server) as ServerUuid));
      writeNumber(this.#values.micros, this.#number, 0);
      run.write(this.#number);
      run.endRow();
    }
  }
}
