import type { ChangeId, Ruv, Uuid } from "@concordat/crdt";
import type { Entry } from "@concordat/replica";
import { claims } from "./content-check.js";
import { isLater } from "./expected-content.js";

const UUID_PREFIX = "00000000-0000-4000-9000-";

/**
 * Returns whether an entry is a product. Products are written only by the simulated clerks, by the simulated faulty
 * job, and by reverts.
 */
export const isProduct = (uuid: string): boolean => uuid.startsWith(UUID_PREFIX);

/** One write to a product. It adds a unique tag, sets a unique price, and increments `hits`. */
export interface ProductWrite {
  readonly tag: string;
  readonly price: number;
  readonly amount: number;
  changeId?: ChangeId;
  /** Set once the write has been acknowledged. */
  transactionId?: string | undefined;
}

export interface Product {
  readonly uuid: Uuid;
  /**
   * Whether the faulty job may delete the product. If the history record of the deletion is gone, the deletion cannot
   * be reverted, so the product may stay deleted.
   */
  readonly isDeletable: boolean;
  /** The correct writes. The first one is the creation. */
  readonly edits: ProductWrite[];
  readonly mistakes: ProductWrite[];
}

/**
 * Each correct write adds 1 to `hits`, and a product's successive mistakes add 1,000, 10,000 and so on. The digits of
 * `hits` therefore show how many times each mistake was applied.
 */
const FIRST_MISTAKE_AMOUNT = 1_000;
const MISTAKES_MAX = 10;

/** Records the writes to the products, and checks their state after all mistakes have been reverted. */
export class ProductLedger {
  readonly #products = new Map<string, Product>();
  /**
   * The number of writes and reverts that have started but not finished. A write interrupted by a crash is counted
   * forever.
   */
  #unfinished = 0;
  /** The node's version vector after each finished write or revert. */
  readonly #vectors: Ruv[] = [];
  /** Whether all or part of a write or revert may have been lost with a disk, or discarded by an operator. */
  hasLoss = false;

  product(uuid: string): Product | undefined {
    return this.#products.get(uuid);
  }

  addProduct(turn: number, isDeletable: boolean): Product {
    const uuid = `${UUID_PREFIX}${String(turn).padStart(12, "0")}` as Uuid;
    const product = { uuid, isDeletable, edits: [], mistakes: [] };
    this.#products.set(uuid, product);
    return product;
  }

  addEdit({ edits }: Product, turn: number): ProductWrite {
    const edit = { tag: `right ${turn}`, price: turn, amount: 1 };
    edits.push(edit);
    return edit;
  }

  /** Records a faulty write. Returns `undefined` if the product's `hits` counter cannot encode any more mistakes. */
  addMistake({ mistakes }: Product, turn: number): ProductWrite | undefined {
    if (mistakes.length === MISTAKES_MAX) return undefined;
    const mistake = { tag: `wrong ${turn}`, price: -turn, amount: FIRST_MISTAKE_AMOUNT * 10 ** mistakes.length };
    mistakes.push(mistake);
    return mistake;
  }

  /**
   * Runs a write or a revert, and then saves the node's version vector, so that `noteLoss` can tell whether the change
   * survived.
   */
  async track<T>(replica: { ruv(): Ruv }, work: () => Promise<T>): Promise<T> {
    this.#unfinished += 1;
    const result = await work();
    this.#vectors.push(replica.ruv());
    this.#unfinished -= 1;
    return result;
  }

  /** Records that a disk has lost changes. `surviving` holds the full nodes' version vectors after the loss. */
  noteLoss(surviving: readonly Ruv[]): void {
    const isKept = (vector: Ruv): boolean =>
      surviving.some((ruv) => [...vector].every(([server, { seen }]) => claims(ruv, { server, ts: seen })));
    this.hasLoss ||= this.#unfinished > 0 || !this.#vectors.every(isKept);
  }

  /**
   * Describes the first product whose state is incorrect.
   *
   * @param reverted the IDs of the mistakes that the last revert found.
   * @param mayHaveExpired whether records may have been purged, in which case some mistakes cannot be reverted.
   */
  problemIn(entries: readonly Entry[], reverted: ReadonlySet<unknown>, mayHaveExpired: boolean): string | undefined {
    const isWhole = !this.hasLoss && !mayHaveExpired;
    for (const product of this.#products.values()) {
      const attributes = entries.find(({ uuid }) => uuid === product.uuid)?.attributes;
      const isDue = product.edits[0]?.transactionId !== undefined && (product.isDeletable ? isWhole : !this.hasLoss);
      if (attributes === undefined && isDue) return `The product ${product.uuid} is missing.`;
      if (attributes === undefined) continue;
      const { price, tags = [], hits = 0 } = attributes as Partial<Values>;
      const isReverted = ({ transactionId }: ProductWrite): boolean => isWhole || reverted.has(transactionId);
      const wrong = product.mistakes.find((one) => isReverted(one) && (tags.includes(one.tag) || price === one.price));
      const why = wrong
        ? `still has the mistake "${wrong.tag}"`
        : (product.isDeletable ? isWhole : !this.hasLoss) &&
          whyWrong(product, { price, tags, hits }, isReverted, isWhole);
      if (why) return `After the revert, the product ${product.uuid} ${why}: ${JSON.stringify(attributes)}.`;
    }
    return undefined;
  }
}

interface Values {
  readonly price: number | undefined;
  readonly tags: readonly string[];
  readonly hits: number;
}

/**
 * Checks that all correct writes are present, and that each mistake is counted once, or not at all if it was reverted.
 */
const whyWrong = (
  { edits, mistakes }: Product,
  { price, tags, hits }: Values,
  isReverted: (mistake: ProductWrite) => boolean,
  isWhole: boolean,
): string | undefined => {
  const certain = edits.filter(({ transactionId }) => transactionId !== undefined);
  // The faulty job removes the product's initial tag. That tag stays removed if the history record has expired.
  const lost = certain.slice(isWhole ? 0 : 1).find(({ tag }) => !tags.includes(tag));
  if (lost) return `lacks the tag "${lost.tag}"`;

  const counted = hits % FIRST_MISTAKE_AMOUNT;
  if (hits < 0 || counted < certain.length || counted > edits.length) return `miscounts ${certain.length} increments`;
  const miscounted = mistakes.find((one) => Math.floor(hits / one.amount) % 10 > (isReverted(one) ? 0 : 1));
  if (miscounted) return `miscounts the increment of the mistake "${miscounted.tag}"`;

  const shown = edits.find((edit) => edit.price === price)?.changeId;
  if (shown === undefined) return isWhole ? "has a price that no clerk wrote" : undefined;
  const newer = certain.find(({ changeId }) => changeId && isLater(changeId, shown));
  return newer && isWhole ? `lacks the newer price ${newer.price}` : undefined;
};
