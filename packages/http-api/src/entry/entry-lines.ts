import { uuidFromBytes, type Value } from "@concordat/crdt";
import { entryToJson, isoMicros, valueToJson } from "@concordat/json";
import { ENTRY_UUID_OFFSET, PlainJson } from "@concordat/protocol";
import { type Entry, type EntryVisitor, entryMatcher, type Replica, visitEntries } from "@concordat/replica";
import { expectComplete, internalsOf, listUniqueConflicts } from "@concordat/replica/internal";
import type { Filter } from "../filter/filter.js";
import { filterCondition } from "../filter/filter-condition.js";
import { queryProblem } from "../filter/filter-parameter.js";

/**
 * Lines are batched into chunks of this size, because writing each line separately would cost more than producing it.
 */
const CHUNK_BYTES = 64 * 1024;

/**
 * Streams entries as NDJSON in UUID order. Each chunk contains only complete lines.
 *
 * @param uuids if given, only these entries are considered.
 * @throws Problem `invalid_parameter` for a filter that cannot be run, before the stream starts.
 */
export const entryLines = async (
  replica: Replica,
  filter: Filter | undefined,
  uuids?: ReadonlySet<string>,
): Promise<AsyncGenerator<Uint8Array>> => {
  // Fail before the stream starts, so that the client receives an error status.
  expectComplete(replica);
  try {
    return matchingLines(replica, filter && (await entryMatcher(replica, filterCondition(filter))), uuids);
  } catch (error) {
    throw queryProblem(error);
  }
};

async function* matchingLines(
  replica: Replica,
  matches: ((entry: Entry) => boolean) | undefined,
  uuids: ReadonlySet<string> | undefined,
): AsyncGenerator<Uint8Array> {
  const accepts = uuids ? (entry: Entry) => uuids.has(entry.uuid) && (matches?.(entry) ?? true) : matches;
  const lines = new EntryLines(accepts, await lostValues(replica));
  for await (const _ of visitEntries(replica, lines)) if (lines.length >= CHUNK_BYTES) yield lines.take();
  if (lines.length > 0) yield lines.take();
}

/** The unique values that each entry has, but does not own. */
type LostValues = ReadonlyMap<string, readonly (readonly [attribute: string, value: Value])[]>;

const lostValues = async (replica: Replica): Promise<LostValues> => {
  const lost = new Map<string, (readonly [string, Value])[]>();
  for (const { attribute, losers } of await internalsOf(replica).queries.current(listUniqueConflicts))
    for (const { uuid, value } of losers)
      if (attribute !== undefined && value !== undefined)
        lost.set(uuid, [...(lost.get(uuid) ?? []), [attribute, value]]);
  return lost;
};

/** Repeats an entry's duplicates of unique values in `hiddenValues`, so that an import accepts them. */
const withLostValues = (entry: Entry, lost: LostValues): Entry => {
  const hidden = new Map(Object.entries(entry.hiddenValues ?? {}));
  for (const [name, value] of lost.get(entry.uuid) ?? []) {
    const visible = entry.attributes[name];
    // An array is the value of a composite key, which `hiddenValues` cannot express.
    if (visible === undefined || Array.isArray(value)) continue;
    hidden.set(name, Array.isArray(visible) ? [...((hidden.get(name) ?? []) as Value[]), value] : value);
  }
  return hidden.size === 0 ? entry : { ...entry, hiddenValues: Object.fromEntries(hidden) };
};

class EntryLines implements EntryVisitor {
  readonly #json = new PlainJson((value) => JSON.stringify(valueToJson(value)));

  constructor(
    private readonly accepts: ((entry: Entry) => boolean) | undefined,
    private readonly lost: LostValues,
  ) {}

  get length(): number {
    return this.#json.length;
  }

  take(): Uint8Array {
    return this.#json.take();
  }

  /** Writes a plain entry directly from its stored bytes, with the same properties as `entryToJson`. */
  record(bytes: Uint8Array, start: number, end: number): boolean {
    if (this.accepts || (this.lost.size > 0 && this.lost.has(uuidFromBytes(bytes, start + ENTRY_UUID_OFFSET))))
      return false;
    const json = this.#json;
    const { length } = json;
    json.piece(UUID);
    json.uuid(bytes, start);
    json.piece(ATTRIBUTES);
    const times = json.attributes(bytes, start, end);
    if (times === undefined) {
      json.cut(length);
      return false;
    }
    const { createdMicros, modifiedMicros } = times;
    json.raw(`,"createdAt":"${isoMicros(createdMicros)}","modifiedAt":"${isoMicros(modifiedMicros)}"}\n`);
    return true;
  }

  entry(entry: Entry): void {
    if (this.accepts?.(entry) ?? true)
      this.#json.raw(`${JSON.stringify(entryToJson(withLostValues(entry, this.lost)))}\n`);
  }
}

const encoder = new TextEncoder();
const UUID = encoder.encode('{"uuid":');
const ATTRIBUTES = encoder.encode(',"attributes":');
