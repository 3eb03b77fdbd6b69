import type { Uuid } from "@concordat/replica";

interface Stocktake {
  readonly voucher: Uuid;
  /** The assigned number, or `undefined` if the counter was removed. */
  readonly quantity: number | undefined;
  /** The vouchers that the node had when it made the assignment. */
  readonly seen: ReadonlySet<Uuid>;
}

/**
 * Computes a node's stock from the vouchers that the node has. The stock is the latest stocktake, plus every amount
 * that this stocktake had not seen. The ledger knows nothing about how counters are stored.
 */
export class StockLedger {
  readonly amounts = new Map<Uuid, number>();
  readonly stocktakes: Stocktake[] = [];
  /** The vouchers of the tills' sales that have not been reverted. No incident may lose one. */
  readonly sales = new Set<Uuid>();
  /** The voucher of each revert, by the reverted voucher. A resend can create a reverted voucher again. */
  readonly reverts = new Map<Uuid, Uuid>();
  /** The quantity before the first stocktake, without any voucher. */
  initial = 0;
  /** The voucher of the stocktake that records the outcome of the tills' counts. */
  countVoucher: Uuid | undefined;

  /** @param tally the difference of one till's count that the node has. Two counts must never add up. */
  quantityWith(vouchers: ReadonlySet<Uuid>, tally = 0): number {
    const last = this.stocktakes.findLast(({ voucher }) => vouchers.has(voucher));
    let quantity = last ? (last.quantity ?? 0) : this.initial;
    // A till resends its count to a node that was rolled back, but the hub's voucher returns only by replication.
    if (!vouchers.has(this.countVoucher as Uuid)) quantity += tally;
    const isReverted = (voucher: Uuid): boolean => vouchers.has(this.reverts.get(voucher) as Uuid);
    for (const voucher of vouchers)
      if (!last?.seen.has(voucher) && !isReverted(voucher)) quantity += this.amounts.get(voucher) ?? 0;
    return quantity;
  }
}
