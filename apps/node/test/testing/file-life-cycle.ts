import { createHash, randomBytes } from "node:crypto";
import { connect, defineKinds, openReplica } from "@concordat/replica";
import type { Storage } from "@concordat/storage";
import { expect, onTestFinished } from "vitest";

const kinds = defineKinds({
  product: { area: { type: "string" } },
  photo: { area: { type: "string" }, product: { reference: "product", belongs: "cascade" }, image: { type: "file" } },
});

export const largestFile = () => ({ name: "tea.jpg", type: "image/jpeg", bytes: randomBytes(4_000_000) });

/** Comparing hashes keeps megabytes out of a failure's message. */
export const hashOf = (bytes: Uint8Array | undefined) => bytes && createHash("sha256").update(bytes).digest("hex");

/** Takes files of the largest size through a conflict, a revert, a move, a backup and a restore. */
export const expectFilesToSurvive = async (createStorage: () => Storage): Promise<void> => {
  const open = async () => {
    const db = await openReplica({ storage: createStorage(), kinds, area: "area", history: true });
    onTestFinished(() => db.close());
    return db;
  };
  const [a, b, restored] = [await open(), await open(), await open()];
  const meet = async (): Promise<void> => {
    const link = connect(a, b);
    for (const [one, other] of [
      [a, b],
      [b, a],
    ] as const)
      await other.waitFor(one.token(), { timeoutMs: 100_000 });
    link.disconnect();
  };
  const product = await a.kinds.product.create({ area: "north" });
  const id = await a.kinds.photo.create({ product });
  const read = async (db: typeof a) => {
    const { area, image } = (await db.kinds.photo.get(id))?.attributes ?? {};
    return [area, hashOf(image?.bytes)];
  };
  await meet();

  const [loser, winner] = [largestFile(), largestFile()];
  await a.kinds.photo.modify(id, { image: loser });
  await b.kinds.photo.modify(id, { image: winner });
  await meet();
  expect(await read(a)).toEqual(["north", hashOf(winner.bytes)]);
  await b.resolveConflict((await b.conflicts()).conflicts[0]?.id as string, { action: "keep-loser" });

  const { transactionId } = await b.transact((tx) => tx.kinds.photo.modify(id, { image: largestFile() }));
  await b.revert({ transactions: [transactionId as string] });
  await b.kinds.product.modify(product, { area: "south" });
  await meet();
  await restored.restore({ backup: a.backup() });
  for (const db of [a, b, restored]) expect(await read(db)).toEqual(["south", hashOf(loser.bytes)]);
};
