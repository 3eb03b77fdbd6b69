import { join } from "node:path";
import type { Uuid } from "@concordat/crdt";
import { connect, openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { RESTORED_KINDS, type RestoredNode, readRestored, type StoredRestores } from "./shown-restored.js";

/**
 * Creates the full nodes `first` and `second` in `directory`. Each product has started with a stock of 10.
 *
 * - Both nodes have `settled`, which was restored and has then sold 1 item, and a restored order with its line.
 * - Both nodes have saved the key of `savedTwice` before they met.
 * - `first` has restored `lateSale`, and has not received the sale of 2 items that `second` has made on the original.
 * - Each node has restored `twoCopies`. They have sold 1 and 2 items, and `first` has removed the tag "hot".
 */
export const makeRestoredEntries = async (directory: string): Promise<StoredRestores> => {
  const open = (name: string) =>
    openReplica({ storage: lmdbStorage(join(directory, name)), kinds: RESTORED_KINDS, history: true });
  const [first, second] = [await open("first"), await open("second")];
  const meet = async (): Promise<void> => {
    const link = connect(first, second);
    await second.waitFor(first.token());
    await first.waitFor(second.token());
    await link.disconnect();
  };
  const createProduct = (sku: string) =>
    first.kinds.product.create({ sku, price: 480, stock: 10, tags: ["hot", "offer"] });
  const remove = async (uuid: Uuid) => (await first.transact((tx) => tx.delete(uuid))).transactionId as string;
  const revert = (node: RestoredNode, transaction: string) => node.revert({ transactions: [transaction] });
  const sell = (node: RestoredNode, uuid: Uuid, count: number) =>
    node.kinds.product.modify(uuid, { stock: { increment: -count } });

  const settled = await createProduct("settled");
  const lateSale = await createProduct("late sale");
  const twoCopies = await createProduct("two copies");
  const order = await first.kinds.order.create({ status: "open" });
  const line = await first.kinds.line.create({ order, quantity: 2 });
  await meet();

  await first.kinds.product.save({ sku: "saved twice", price: 300, tags: ["hot"] });
  await second.kinds.product.save({ sku: "saved twice", stock: 10, tags: ["offer"] });
  const savedTwice = (await first.kinds.product.first({ where: { sku: "saved twice" } }))?.uuid as Uuid;
  const earlier = await first.transact((tx) => tx.kinds.product.modify(settled, { price: 500 }));
  for (const uuid of [settled, order]) await revert(first, await remove(uuid));
  await sell(first, settled, 1);
  const sharedDeletion = await remove(twoCopies);
  await meet();

  await revert(first, await remove(lateSale));
  await sell(second, lateSale, 2);
  for (const node of [first, second]) await revert(node, sharedDeletion);
  await sell(first, twoCopies, 1);
  await sell(second, twoCopies, 2);
  await first.kinds.product.modify(twoCopies, { tags: { remove: ["hot"] } });

  const shown = { first: await readRestored(first), second: await readRestored(second) };
  await Promise.all([first.close(), second.close()]);
  return {
    shownAt: new Date().toISOString(),
    uuids: { settled, lateSale, twoCopies, savedTwice, order, line },
    earlierTransaction: earlier.transactionId as string,
    shown,
  };
};
