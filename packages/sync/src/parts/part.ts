import { createHash } from "node:crypto";
import type { EntryRow, PartChange } from "@concordat/client/protocol";
import { valueToJson } from "@concordat/json/portable";
import type { Entry, Uuid } from "@concordat/replica";
import { acceptedOf, CommitSignal, type EntryKind } from "@concordat/replica/portable";

/** A client that is more than this many changes behind receives all entries in the part instead of just the changes. */
const LOG_LENGTH_MAX = 1_000;

/** The estimated memory usage of an entry (excluding its JSON), a log item, and an empty part. */
const OVERHEAD_BYTES = { entry: 300, logItem: 150, part: 1_000 };

/** A change to a part, with its entries already serialized as JSON. Responses share these strings. */
export interface EncodedPartChange extends Omit<PartChange, "entries"> {
  readonly entries: readonly string[];
}

/**
 * The entries of one kind in one area. The part's tag (like an ETag) depends only on the entries' content, so it is the
 * same on every node.
 */
export class Part {
  readonly changed = new CommitSignal();
  /** The part's estimated memory usage. */
  bytes: number = OVERHEAD_BYTES.part;
  readonly #entries = new Map<Uuid, { readonly json: string; readonly hash: bigint }>();
  /**
   * The latest changes, each with the part's tag before that change. The log is `undefined` until the part is complete.
   */
  #log: (readonly [tag: string, uuid: Uuid])[] | undefined;
  #sum = 0n;
  #tag: string | undefined;

  constructor(
    readonly area: string,
    readonly kind: EntryKind,
  ) {}

  get tag(): string {
    this.#tag ??= createHash("sha256").update(this.#sum.toString(16)).digest("base64url").slice(0, 22);
    return this.#tag;
  }

  get uuids(): Iterable<Uuid> {
    return this.#entries.keys();
  }

  /** Marks the part as fully loaded. Later changes are logged. */
  complete(): void {
    this.#log = [];
  }

  /** Adds or replaces an entry, or removes it if `entry` is `undefined`. */
  set(uuid: Uuid, entry: Entry | undefined): void {
    const [before, after] = [this.#entries.get(uuid), entry && this.#encode(entry)];
    if (before?.hash === after?.hash) return;
    if (this.#log) {
      if (this.#log.push([this.tag, uuid]) > LOG_LENGTH_MAX) this.#log.shift();
      else this.bytes += OVERHEAD_BYTES.logItem;
    }
    this.#sum = BigInt.asUintN(256, this.#sum - (before?.hash ?? 0n) + (after?.hash ?? 0n));
    this.#tag = undefined;
    this.bytes += bytesOf(after?.json) - bytesOf(before?.json);
    if (after) this.#entries.set(uuid, after);
    else this.#entries.delete(uuid);
    this.changed.notify();
  }

  /** Returns the changes that a client needs if its copy of the part has the tag `known`. */
  changeSince(known: string | undefined): EncodedPartChange {
    const log = this.#log ?? [];
    const start = log.findLastIndex(([tag]) => tag === known);
    const uuids = [...(start < 0 ? this.uuids : new Set(log.slice(start).map(([, uuid]) => uuid)))];
    return {
      area: this.area,
      kind: this.kind.name,
      tag: this.tag,
      isWhole: start < 0,
      removed: uuids.filter((uuid) => !this.#entries.has(uuid)),
      entries: uuids.flatMap((uuid) => this.#entries.get(uuid)?.json ?? []),
    };
  }

  /**
   * Encodes the attributes that the kind declares and that have valid values. Attributes with a custom merge type are
   * omitted.
   */
  #encode(entry: Entry): { readonly json: string; readonly hash: bigint } {
    const values = [...this.kind.attributes.values()].flatMap((attribute) => {
      const value = typeof attribute.rules.merge === "object" ? undefined : acceptedOf(entry, attribute);
      return value === undefined ? [] : [[attribute.stored, valueToJson(value)] as const];
    });
    const { createdAt, modifiedAt, uuid } = entry;
    const isModified = modifiedAt.ts !== createdAt.ts || modifiedAt.server !== createdAt.server;
    const content: Omit<EntryRow, "version"> = {
      uuid,
      createdAt: [createdAt.ts, createdAt.server],
      ...(isModified && { modifiedAt: [modifiedAt.ts, modifiedAt.server] }),
      attributes: Object.fromEntries(values),
    };
    // Nodes may hold the keys of a map in different orders. The area is hashed separately, because a kind might not
    // declare the area attribute.
    const digest = createHash("sha256")
      .update(JSON.stringify([this.area, content], withSortedKeys))
      .digest();
    const json = JSON.stringify({ ...content, version: digest.toString("base64url", 0, 9) });
    return { json, hash: BigInt(`0x${digest.toString("hex")}`) };
  }
}

/** A string takes two bytes per character, unless it contains only Latin-1 characters. */
const bytesOf = (json: string | undefined): number => (json === undefined ? 0 : OVERHEAD_BYTES.entry + 2 * json.length);

const withSortedKeys = (_: string, value: unknown): unknown =>
  typeof value === "object" && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
    : value;
