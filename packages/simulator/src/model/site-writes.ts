import type { Uuid } from "@concordat/crdt";
import {
  type AttributeChanges,
  type Entry,
  type KindReplica,
  type Kinds,
  REMOVE,
  type Replica,
} from "@concordat/replica";
import { undelete } from "@concordat/replica/internal";
import type { ActionOf } from "../schedule/action.js";
import type { SiteFeatures } from "../schedule/plan.js";
import type { SeededRandom } from "../seeded-random.js";
import type { WorkloadContext } from "../workload.js";
import { labelFor, SiteLedger, type Tally, type WrittenItem } from "./site-ledger.js";
import { areaOfSite, SiteRights } from "./site-rights.js";

/** The keys that are saved and imported in every area. */
export const SKUS = ["k0", "k1", "k2"] as const;

type Writer = Pick<WorkloadContext, "replica" | "node" | "turn">;

/** The workload of a run with sites. It records each write in the ledger before it begins. */
export class SiteWrites {
  readonly rights: SiteRights;
  readonly ledger: SiteLedger;

  constructor(
    sites: readonly number[],
    readonly features: SiteFeatures,
  ) {
    this.rights = new SiteRights(sites, features.limitsMoves);
    this.ledger = new SiteLedger(this.rights, features);
  }

  async write(context: WorkloadContext): Promise<void> {
    const { replica, random, node, turn } = context;
    const area = this.drawOwnArea(replica, node, random);
    if (area === undefined) return;
    const items = await this.#writableItems(replica);
    const draw = random.fraction();
    if (draw < 0.06) return this.#save(replica, area, random.pick(SKUS), turn);
    // An item without an area could get different first areas on two nodes.
    const isUnplaced = area === NO_AREA && !this.features.fixesAreas;
    if (items.length === 0 || draw < 0.18) return this.#create(context, { area: isUnplaced ? undefined : area });
    const { attributes, uuid } = random.pick(items);
    if (this.features.belongs === "none" || draw > 0.34) return this.#change(context, uuid);
    if (draw < 0.29 && this.features.fixesAreas)
      return this.#createFixedChild(context, uuid, attributes.area as string);
    if (draw < 0.29) return this.#create(context, { parent: uuid });
    const parent = random.pick(items).uuid;
    this.ledger.item(uuid)?.parents.add(parent);
    return replica.modify(uuid, { parent });
  }

  /** Creates, changes, deletes or restores the item `uuid`, if the node may do so. Only a site creates the item. */
  async writeItem(writer: Writer, uuid: Uuid, step: ActionOf<"write-entry">["step"]): Promise<void> {
    const { replica, node, turn } = writer;
    const item = this.ledger.item(uuid);
    const area = replica.status().site?.writes[0];
    if (step === "create") return item || area === undefined ? undefined : this.#create(writer, { area }, uuid);
    if (item === undefined || this.#isAwaitingCopy(replica, node)) return;
    if (step === "restore") return this.#restore(replica, uuid, item);
    if (!(await replica.get(uuid))) return;
    if (step === "delete") return tallied(item.deletions, replica.delete(uuid));
    return this.ledger.tagged(item, turn, () => replica.modify(uuid, { tags: { add: [turn] } }));
  }

  /** Restores an item that has had one deletion so far. The restore cannot have seen any later deletion. */
  async #restore(replica: Replica, uuid: Uuid, { deletions }: WrittenItem): Promise<void> {
    await replica.transact(async (transaction) => {
      const isDeleted = (await transaction.lookup(uuid)).kind === "tombstone";
      if (!isDeleted || deletions.begun !== 1 || deletions.acknowledged !== 1) return;
      deletions.acknowledged = 0;
      await undelete(transaction, uuid);
    });
  }

  /** Deletes one of the items that the node may write, chosen by `number`. */
  async delete(replica: Replica, node: number, number: number): Promise<void> {
    const items = this.#isAwaitingCopy(replica, node) ? [] : await this.#writableItems(replica);
    const uuid = items[number % items.length]?.uuid;
    if (uuid) await tallied((this.ledger.item(uuid) as WrittenItem).deletions, replica.delete(uuid));
  }

  /**
   * Returns an area in which the node may create entries, or `undefined` if the node is a site with no writable area.
   */
  drawOwnArea(replica: Replica, node: number, random: SeededRandom): string | undefined {
    if (this.#isAwaitingCopy(replica, node)) return undefined;
    const { site } = replica.status();
    return site ? site.writes[0] : this.#drawArea(random);
  }

  /** A site starts as a full node, and stays one until it has received its initial copy of the data. */
  #isAwaitingCopy(replica: Replica, node: number): boolean {
    return this.rights.sites.includes(node) && replica.status().site === undefined;
  }

  #drawArea(random: SeededRandom): string {
    return random.pick([...this.rights.sites.map(areaOfSite), "all", NO_AREA]);
  }

  async #writableItems(replica: Replica): Promise<Entry[]> {
    const writes = replica.status().site?.writes;
    const { entries } = await replica.list({ limit: 100 });
    return entries.filter(
      ({ uuid, attributes }) => this.ledger.item(uuid) && (writes?.includes(attributes.area as string) ?? true),
    );
  }

  async #save(replica: Replica, area: string, sku: string, turn: number): Promise<void> {
    const row = { area, sku, label: labelFor(area, turn) };
    await this.ledger.stock.saved(area, [row], () => (replica as KindReplica<Kinds>).kinds.stock?.save(row));
  }

  #create(
    { replica, node, turn }: Writer,
    place: { readonly area?: string | undefined; readonly parent?: Uuid },
    uuid = `00000000-0000-4000-8000-${String(turn).padStart(12, "0")}` as Uuid,
  ): Promise<void> {
    const item = this.ledger.addItem(uuid, turn);
    const { area, parent } = place;
    item.areas.add(area);
    if (parent) item.parents.add(parent);
    // If the schema does not declare `belongs`, the child is created in the area that the site currently writes to.
    if (parent && area === undefined && this.rights.sites.includes(node))
      for (const own of this.rights.of(node).was ?? []) item.areas.add(own);
    const attributes = { kind: "item", secret: turn, tags: [turn], ...(area && { area }), ...(parent && { parent }) };
    return this.ledger.tagged(item, turn, () => replica.create(attributes, { uuid }));
  }

  /** Sometimes chooses any item as the parent. If the node lacks that item, the child can end up in another area. */
  #createFixedChild(context: WorkloadContext, parent: Uuid, area: string): Promise<void> {
    const { random } = context;
    return this.#create(context, { area, parent: random.chance(0.3) ? random.pick(this.ledger.uuids) : parent });
  }

  #change({ replica, random, turn }: WorkloadContext, uuid: Uuid): Promise<void> {
    const item = this.ledger.item(uuid) as WrittenItem;
    const modify = (changes: AttributeChanges): Promise<void> => replica.modify(uuid, changes);
    const draw = random.fraction();
    if (draw < 0.06) return tallied(item.deletions, replica.delete(uuid));
    if (draw < 0.1) return confirmHits(replica, uuid);
    if (draw < 0.3) return tallied(item.counts, modify({ hits: { increment: 1 } }));
    if (draw < 0.42) {
      item.notes.add(turn);
      return modify({ note: random.chance(0.3) ? REMOVE : turn });
    }
    if (draw < 0.68) return this.ledger.tagged(item, turn, () => modify({ tags: { add: [turn] } }));
    const area = this.#drawArea(random);
    if (!this.features.fixesAreas) item.areas.add(area);
    return modify({ area: area === NO_AREA ? REMOVE : area });
  }
}

/**
 * A placeholder for an item that has no area. For a stock entry, this string is an ordinary area name that no site
 * reads.
 */
const NO_AREA = "nowhere";

const tallied = async (tally: Tally, writing: Promise<unknown>): Promise<void> => {
  tally.begun += 1;
  await writing;
  tally.acknowledged += 1;
};

/** Makes a count that confirms an item's counter, and so must leave every sum unchanged. */
const confirmHits = async (replica: WorkloadContext["replica"], uuid: Uuid): Promise<void> => {
  await replica.transact(async (transaction) => {
    const hits = (await transaction.get(uuid))?.attributes.hits;
    if (typeof hits === "number") await transaction.modify(uuid, { hits: { count: hits } });
  });
};
