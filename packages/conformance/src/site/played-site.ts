import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";
import type { Asking } from "../asking.js";
import { type DescribedRecord, recordOf } from "../described-record.js";
import { FEATURE, message, pullMessage, rowAt, TYPE, type Vector, type VectorRow } from "../message.js";
import { decoded, elementsOf, encoded, type Item, textOf } from "../message-pack.js";
import { readStream, type Stream } from "../stream.js";
import { type Trial, withAsking } from "../trial.js";
import { NotTested } from "../violation.js";

const AS_SITE = { features: [FEATURE.site] };

/** Makes the runner act as a site (a partial replica) that may ignore its rights. See section 13.8 of the protocol. */
export class PlayedSite {
  private constructor(
    private readonly trial: Trial,
    readonly attribute: string,
    readonly reads: readonly string[],
    readonly writes: readonly string[],
  ) {}

  /** Reads the site's rights from the peer. Throws `NotTested` unless the runner's certificate belongs to a site. */
  static async of(trial: Trial): Promise<PlayedSite> {
    const { site } = await withAsking(trial, async ({ hello }) => hello, AS_SITE);
    if (!(site instanceof Uint8Array)) throw new NotTested("the peer does not know this node as a site");
    const [tag, attribute, reads, writes] = elementsOf(decoded(site), 4, "hello.site");
    const areas = (item: Item | undefined): string[] =>
      elementsOf(item, 0, "areas").map((one) => textOf(one, "an area", 255));
    const { runner } = trial;
    runner.server = `${runner.server.slice(0, 20)}${textOf(tag, "the tag of a site", 12)}`;
    return new PlayedSite(trial, textOf(attribute, "the area attribute", 255), areas(reads), areas(writes));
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

  /** Returns everything that the peer sends to a site that claims to have seen almost nothing. */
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
      () => asking.receive(),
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

const TITLE = "made by concordat conformance";

const NO_LINEAGE: Pick<VectorRow, "at" | "hash"> = { at: 0, hash: "0".repeat(16) };

const written = (change: string, value: string): DescribedRecord["attributes"][string] => ({
  register: [{ change, value: bytesToHex(encoded(value)), context: [] }],
});
