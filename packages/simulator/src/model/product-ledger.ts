import type { ChangeId, Ruv, Uuid } from "@concordat/crdt";
import type { Entry } from "@concordat/replica";
import { EPOCH_MICROS } from "../clock/node-clock.js";
import { mayRepeatWrites } from "./entry-exemption.js";
import { claims, type History, isLater } from "./history.js";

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
  readonly area: string | undefined;
  /** Whether all or part of a write or revert may have been lost with a disk, or discarded by an operator. */
  hasLoss: boolean;
}

/**
 * Each correct write adds 1 to `hits`, and a product's successive mistakes add 1,000, 10,000 and so on. The digits of
 * `hits` therefore show how many times each mistake was applied.
 */
const FIRST_MISTAKE_AMOUNT = 1_000;
const MISTAKES_MAX = 10;

/** A write or a revert. */
interface TrackedChange {
  /** The affected products. It is `undefined` while a revert is running, because a revert can affect any product. */
  products: readonly Product[] | undefined;
  /** The node's version vector afterwards. It stays `undefined` if the change failed or was interrupted. */
  ruv?: Ruv;
}

/** The outcome of reverting the faulty job at the end of a run. */
export interface FinalRevert {
  /** The IDs of the mistakes that the revert found. */
  readonly reverted: ReadonlySet<unknown>;
  /** History records up to this time, in microseconds, may have expired. */
  readonly expiredMicros: number;
}

/** Records the writes to the products, and checks their state before and after all mistakes are reverted. */
export class ProductLedger {
  readonly #products = new Map<string, Product>();
  readonly #changes: TrackedChange[] = [];

  constructor(private readonly history: History) {}

  get all(): readonly Product[] {
    return [...this.#products.values()];
  }

  product(uuid: string): Product | undefined {
    return this.#products.get(uuid);
  }

  addProduct(turn: number, isDeletable: boolean, area: string | undefined): Product {
    const uuid = `${UUID_PREFIX}${String(turn).padStart(12, "0")}` as Uuid;
    const product = { uuid, isDeletable, edits: [], mistakes: [], area, hasLoss: false };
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
  async track<T>(replica: { ruv(): Ruv }, work: () => Promise<T>, products?: readonly Product[]): Promise<T> {
    const change: TrackedChange = { products };
    this.#changes.push(change);
    try {
      const result = await work();
      change.ruv = replica.ruv();
      return result;
    } finally {
      change.products ??= this.#damaged;
    }
  }

  get #damaged(): readonly Product[] {
    return this.all.filter(({ mistakes }) => mistakes.length > 0);
  }

  /** Records that a disk has lost changes. `surviving` holds the full nodes' version vectors after the loss. */
  noteLoss(surviving: readonly Ruv[]): void {
    const isKept = (vector: Ruv): boolean =>
      surviving.some((ruv) => [...vector].every(([server, { seen }]) => claims(ruv, { server, ts: seen })));
    for (const { products = this.#damaged, ruv } of this.#changes)
      if (ruv === undefined || !isKept(ruv)) for (const product of products) product.hasLoss = true;
  }

  /**
   * Describes what is wrong with a product on a node that has converged. Without `revert`, the product may still have
   * any of its mistakes.
   */
  problemOf(product: Product, entry: Entry | undefined, revert?: FinalRevert): string | undefined {
    const { edits, hasLoss, isDeletable, mistakes, uuid } = product;
    const { exemptions, restamps } = this.history;
    const mayRepeat = mayRepeatWrites(this.history, uuid);
    const isIntact = !hasLoss && !mayRepeat;
    // A corrected timestamp may be as early as the start of the run.
    const hasRecord = ({ changeId }: ProductWrite, { expiredMicros }: FinalRevert): boolean =>
      changeId === undefined || (restamps.has(changeId) ? EPOCH_MICROS : changeId.ts) > expiredMicros;
    const hasRecords = revert !== undefined && [...edits, ...mistakes].every((write) => hasRecord(write, revert));
    const isWhole = isIntact && (mistakes.length === 0 || hasRecords);
    if (revert && !isWhole) exemptions.grant("revert-incomplete", uuid);
    const hasAllEdits = isDeletable ? isWhole : isIntact;
    if (entry === undefined)
      return hasAllEdits && edits[0]?.transactionId !== undefined ? `The product ${uuid} is missing.` : undefined;

    const { price, tags = [], hits = 0 } = entry.attributes as Partial<Values>;
    const values = { price, tags, hits };
    const isReverted = ({ transactionId }: ProductWrite): boolean =>
      isWhole || (!mayRepeat && revert?.reverted.has(transactionId) === true);
    const wrong = mistakes.find((one) => isReverted(one) && (tags.includes(one.tag) || price === one.price));
    const isOrdered = (): boolean =>
      !(restamps.entries.has(uuid) && exemptions.grant("restamped-write", `${uuid} price`));
    const why =
      (wrong && `still has the mistake "${wrong.tag}"`) ||
      whyInvented(product, values, mayRepeat) ||
      (hasAllEdits && whyWrong(product, values, isReverted, isWhole)) ||
      (isWhole && isOrdered() && whyOutdated(product, values));
    return why ? `The product ${uuid} ${why}: ${JSON.stringify(entry.attributes)}.` : undefined;
  }
}

interface Values {
  readonly price: number | undefined;
  readonly tags: readonly string[];
  readonly hits: number;
}

/** Checks that every value comes from a write. This holds even if writes or history records were lost. */
const whyInvented = (
  { edits, mistakes }: Product,
  { price, tags, hits }: Values,
  mayRepeat: boolean,
): string | undefined => {
  const writes = [...edits, ...mistakes];
  if (price !== undefined && !writes.some((write) => write.price === price)) return "has a price that nobody wrote";
  if (!tags.every((tag) => writes.some((write) => write.tag === tag))) return "has a tag that nobody added";
  // Each edit after the creation adds a tag that is never removed.
  const present = 1 + edits.slice(1).filter(({ tag }) => tags.includes(tag)).length;
  const counted = hits - FIRST_MISTAKE_AMOUNT * Math.floor(hits / FIRST_MISTAKE_AMOUNT);
  return counted === present || mayRepeat ? undefined : `has the tags of ${present} edits, but counts ${counted}`;
};

/**
 * Checks that all correct writes are present, and that each mistake is counted once, or not at all if it was reverted.
 */
const whyWrong = (
  { edits, mistakes }: Product,
  { tags, hits }: Values,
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
  return miscounted && `miscounts the increment of the mistake "${miscounted.tag}"`;
};

const whyOutdated = ({ edits }: Product, { price }: Values): string | undefined => {
  const shown = edits.find((edit) => edit.price === price)?.changeId;
  if (shown === undefined) return "has a price that no clerk wrote";
  const newer = edits.find(({ changeId, transactionId }) => transactionId && changeId && isLater(changeId, shown));
  return newer && `lacks the newer price ${newer.price}`;
};
