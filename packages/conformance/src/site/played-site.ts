import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";
import type { Asking } from "../asking.js";
import { rulesIn } from "../both/rule-requirements.js";
import { type DescribedRecord, recordOf } from "../described-record.js";
import { FEATURE, message, pullMessage, rowAt, TYPE, type Vector, type VectorRow } from "../message.js";
import { decoded, elementsOf, encoded, type Item, textOf } from "../message-pack.js";
import { readStream, type Stream } from "../stream.js";
import { type Trial, withAsking } from "../trial.js";
import { NotTested } from "../violation.js";

/** The name of an area that no application uses. */
export const ELSEWHERE = "conformance, elsewhere";

const AS_SITE = { features: [FEATURE.site] };

/**
 * Makes the runner act as a site (a partial replica) that can deliberately exceed its permissions. See section 13.8 of
 * the protocol.
 */
export class PlayedSite {
  readonly attribute: string;
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** The other areas to which the site may move entries. */
  readonly gives: readonly string[];

  /** @param rights the elements of the `site` field in the peer's `Hello`. */
  private constructor(
    private readonly trial: Trial,
    rights: readonly Item[],
    readonly domainRules: Item,
  ) {
    const [, attribute, reads, writes, gives] = rights;
    const areas = (item: Item | undefined): string[] =>
      elementsOf(item, 0, "areas").map((one) => textOf(one, "an area", 255));
    this.attribute = textOf(attribute, "the area attribute", 255);
    this.reads = areas(reads);
    this.writes = areas(writes);
    this.gives = areas(gives);
  }

  /** Reads the site's rights from the peer. Throws `NotTested` unless the runner's certificate belongs to a site. */
  static async of(trial: Trial): Promise<PlayedSite> {
    const { site, domainRules } = await withAsking(trial, async ({ hello }) => hello, AS_SITE);
    if (!(site instanceof Uint8Array)) throw new NotTested("the peer does not recognise this node as a site");
    const rights = elementsOf(decoded(site), 5, "hello.site");
    const { runner } = trial;
    runner.server = `${runner.server.slice(0, 20)}${textOf(rights[0], "the tag of a site", 12)}`;
    return new PlayedSite(trial, rights, domainRules);
  }

  /** Whether the site may move an entry to `area`. */
  mayGive(area: string): boolean {
    const matches = (name: string): boolean =>
      name.endsWith("*") ? area.startsWith(name.slice(0, -1)) : name === area;
    return this.writes.includes(area) || this.gives.some(matches);
  }

  /** An area that the site may move entries to but does not read. Throws `NotTested` if there is none. */
  get givenArea(): string {
    const areas = this.gives.map((name) => (name.endsWith("*") ? name.slice(0, -1) + ELSEWHERE : name));
    const area = areas.find((one) => !this.reads.includes(one));
    if (area === undefined) throw new NotTested("this site may not move entries out of the areas that it reads");
    return area;
  }

  /**
   * A kind whose entries have a parent, and the name of the attribute that refers to the parent. Throws `NotTested` if
   * there is none.
   */
  get childKind(): { readonly kind: string; readonly reference: string } {
    for (const [key, statement] of rulesIn(this)) {
      const [kind = "", reference = ""] = key.split("\0");
      const [, , rules] = elementsOf(statement, 3, "a rule of the domain");
      if (kind !== "" && rules instanceof Map && rules.get("belongs")) return { kind, reference };
    }
    throw new NotTested("no kind in the domain's schema declares `belongs`");
  }

  /** The first area that the site may write. Throws `NotTested` if the site is read-only. */
  get ownArea(): string {
    if (this.writes[0] === undefined) throw new NotTested("this site has no writable area");
    return this.writes[0];
  }

  ask<T>(use: (asking: Asking) => Promise<T>): Promise<T> {
    return withAsking(this.trial, use, AS_SITE);
  }

  copy(): Promise<Stream> {
    return this.ask((asking) => this.#stream(asking, message(TYPE.refresh, null)));
  }

  /** Requests changes as a site that has seen almost nothing, and returns everything that the peer sends. */
  async everything(): Promise<Stream> {
    const { domain, rows } = await this.copy();
    const least = [...rows].map(
      ([server, { purged }]) => [server, { ...NO_LINEAGE, seen: purged || 1, purged }] as const,
    );
    return this.ask((asking) => this.#stream(asking, pullMessage({ domain, rows: new Map(least) })));
  }

  async #stream(asking: Asking, request: Uint8Array): Promise<Stream> {
    const first = await asking.ask(request);
    return readStream(
      first,
      () => asking.receive("Chunk or End"),
      asking.hello.server,
      () => true,
      sha256.create(),
    );
  }

  /**
   * Supplies `records` with the extra version vector `rows`. Returns whether the peer's vector then covers the site's
   * changes.
   */
  async give(records: readonly DescribedRecord[], rows: Vector = new Map()): Promise<boolean> {
    const { consumer, runner } = this.trial;
    if (this.writes.length === 0) throw new NotTested("this site has no writable area");
    const ts = runner.nextMicros();
    const servers = [...new Set([runner.server, ...(JSON.stringify(records).match(/[0-9a-f]{32}(?=@)/g) ?? [])])];
    const claims = new Map([...rows, [runner.server, rowAt(ts, runner.randomBytes)]]);
    await consumer.meet(FEATURE.site);
    const before = await consumer.request();
    await consumer.supply(before, { servers, claims, records: records.map((one) => recordOf(one, servers)) });
    const after = await consumer.request();
    await consumer.drop();
    return (after.vector.get(runner.server)?.seen ?? 0) >= ts;
  }

  /** Returns a new change ID for the site, later than all previous ones. */
  change(): string {
    return `${this.trial.runner.server}@${this.trial.runner.nextMicros()}`;
  }

  /** Builds a new entry in `area`. */
  created(area: string, uuid = this.trial.runner.uuid()): DescribedRecord {
    const created = this.change();
    const attributes = { [this.attribute]: written(created, area), title: written(created, TITLE) };
    return { uuid, created, conflictOf: null, deletion: null, attributes };
  }

  /** Builds a new entry in the site's own area, as a child of the entry with the UUID `parent`. */
  child(parent: string): DescribedRecord {
    const { kind, reference } = this.childKind;
    const entry = this.created(this.ownArea);
    const own = { kind: written(entry.created, kind), [reference]: written(entry.created, uuidText(parent)) };
    return { ...entry, attributes: { ...entry.attributes, ...own } };
  }

  /** Builds a change that gives `child` a different parent. */
  adopted(child: DescribedRecord, parent: string): DescribedRecord {
    return this.changed(child, this.childKind.reference, uuidText(parent));
  }

  /** Builds a change to one attribute of `record`. */
  changed(record: DescribedRecord, attribute: string, value: string): DescribedRecord {
    return { ...record, attributes: { [attribute]: written(this.change(), value) } };
  }

  deleted(record: DescribedRecord): DescribedRecord {
    return { ...record, attributes: {}, deletion: [{ change: this.change(), value: null, context: [] }] };
  }

  /** Returns the area of a record, and whether the area was written after the entry was created. */
  placeOf({ attributes, created }: DescribedRecord): { readonly area: Item; readonly hasMoved: boolean } {
    const [version] = (attributes[this.attribute]?.register ?? []) as readonly WrittenVersion[];
    return { area: version?.value ? decoded(hexToBytes(version.value)) : null, hasMoved: version?.change !== created };
  }
}

interface WrittenVersion {
  readonly change: string;
  readonly value: string | null;
}

/** References store UUIDs in hyphenated form. */
const uuidText = (hex: string): string => hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");

const TITLE = "made by concordat conformance";

const NO_LINEAGE: Pick<VectorRow, "at" | "hash"> = { at: 0, hash: "0".repeat(16) };

const written = (change: string, value: string): DescribedRecord["attributes"][string] => ({
  register: [{ change, value: bytesToHex(encoded(value)), context: [] }],
});
