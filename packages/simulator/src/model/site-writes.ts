import type { Uuid } from "@concordat/crdt";
import type { AttributeChanges, Entry, Replica, Schema } from "@concordat/replica";
import { areasOf } from "../schedule/site-plan.js";
import type { SeededRandom } from "../seeded-random.js";
import type { WorkloadContext } from "../workload.js";

export const SITE_SCHEMA: Schema = { area: { index: true }, tags: { merge: "set" }, hits: { merge: "counter" } };

/** How often a kind of write was begun, and how often it was acknowledged. A crash leaves the rest open. */
interface Tally {
  begun: number;
  acknowledged: number;
}

interface WrittenEntry {
  readonly creation: Tally;
  readonly deletions: Tally;
  readonly counts: Tally;
  /** Acknowledged ones. Nobody removes any. */
  readonly tags: number[];
  /** All that anybody has tried to put it in. */
  readonly areas: Set<string | undefined>;
}

const tally = (): Tally => ({ begun: 0, acknowledged: 0 });

/**
 * The workload of a run with sites, and what must follow from it. It judges by what was written alone: the version
 * vector of a site does not say what the site holds.
 */
export class SiteWrites {
  readonly #written = new Map<Uuid, WrittenEntry>();

  constructor(private readonly sites: readonly number[]) {}

  get acknowledged(): number {
    const each = [...this.#written.values()].flatMap((one) => [one.creation, one.deletions, one.counts]);
    return each.reduce((sum, { acknowledged }) => sum + acknowledged, 0);
  }

  async write({ replica, random, node, turn }: WorkloadContext): Promise<void> {
    const writes = replica.status().site?.writes;
    // It has not taken its first copy yet.
    if (this.sites.includes(node) && writes === undefined) return;
    const { entries } = await replica.list({ limit: 100 });
    const own = entries.filter(({ attributes }) => writes?.includes(attributes.area as string) ?? true);
    const area = random.pick([...this.sites.flatMap((site) => areasOf(site).writes), "all", undefined]);
    if (own.length === 0 || random.chance(0.15)) return this.#create(replica, turn, writes?.[0] ?? area);
    return this.#change(replica, random.pick(own).uuid, { random, turn, area });
  }

  async #create(replica: Replica, turn: number, area: string | undefined): Promise<void> {
    const uuid = `00000000-0000-4000-8000-${String(turn).padStart(12, "0")}` as Uuid;
    const written = { creation: tally(), deletions: tally(), counts: tally(), tags: [], areas: new Set([area]) };
    this.#written.set(uuid, written);
    await tallied(written.creation, replica.create({ secret: turn, ...(area && { area }) }, { uuid }));
  }

  async #change(replica: Replica, uuid: Uuid, { random, turn, area }: Drawn): Promise<void> {
    const written = this.#written.get(uuid) as WrittenEntry;
    const modify = (changes: AttributeChanges): Promise<void> => replica.modify(uuid, changes);
    const draw = random.fraction();
    if (draw < 0.08) return tallied(written.deletions, replica.delete(uuid));
    if (draw < 0.35) return tallied(written.counts, modify({ hits: { increment: 1 } }));
    if (draw < 0.55) return modify({ note: random.chance(0.3) ? undefined : turn });
    if (draw < 0.7) return modify({ tags: { add: [turn] } }).then(() => void written.tags.push(turn));
    written.areas.add(area);
    return modify({ area });
  }

  /** What is wrong with the entries of a whole node at the end of a run that may lose nothing. */
  lostIn(entries: readonly Entry[]): string | undefined {
    const shown = new Map(entries.map(({ uuid, attributes }) => [uuid, attributes]));
    for (const [uuid, { counts, creation, deletions, tags }] of this.#written) {
      const attributes = shown.get(uuid);
      if (attributes === undefined) {
        if (creation.acknowledged > 0 && deletions.begun === 0) return `entry ${uuid} is gone, and nobody deleted it`;
        continue;
      }
      if (deletions.acknowledged > 0) return `entry ${uuid} was deleted, and is back`;
      const hits = Number(attributes.hits ?? 0);
      if (hits < counts.acknowledged || hits > counts.begun)
        return `entry ${uuid} counts ${hits}, after ${counts.acknowledged} to ${counts.begun} increments`;
      const lost = tags.find((tag) => !(attributes.tags as readonly number[] | undefined)?.includes(tag));
      if (lost !== undefined || attributes.secret === undefined) return `entry ${uuid} lacks ${lost ?? "its secret"}`;
    }
    return undefined;
  }

  /** Describes a counter that is higher than the number of increments. Not even a lost disk excuses that. */
  countedTwiceIn(entries: readonly Entry[]): string | undefined {
    const begun = (uuid: Uuid): number => this.#written.get(uuid)?.counts.begun ?? Number.POSITIVE_INFINITY;
    const entry = entries.find(({ uuid, attributes }) => Number(attributes.hits ?? 0) > begun(uuid));
    return entry && `Entry ${entry.uuid} counts ${entry.attributes.hits} after ${begun(entry.uuid)} increments.`;
  }

  /** Whether anybody has tried to delete the entry. */
  mayBeDeleted(uuid: string): boolean {
    return this.#written.get(uuid as Uuid)?.deletions.begun !== 0;
  }

  /** Whether the entry may ever have been in an area that the site reads. */
  mayKnow(site: number, uuid: Uuid): boolean {
    return areasOf(site).reads.some((area) => this.#written.get(uuid)?.areas.has(area));
  }
}

interface Drawn {
  readonly random: SeededRandom;
  readonly turn: number;
  readonly area: string | undefined;
}

const tallied = async (counted: Tally, writing: Promise<unknown>): Promise<void> => {
  counted.begun += 1;
  await writing;
  counted.acknowledged += 1;
};
