// Tests a device that has replaced a file of the office, after a restore that loses the office's file.
import { expect, test } from "vitest";
import { jpeg, photoWorld, storedFile } from "../testing/photo-world.js";

type Step = "upload" | "remove" | "sync" | "office" | "new database" | "backup";

interface History {
  /** The steps before the restore. The backup is made before the first step, unless a step makes a later one. */
  readonly steps: string;
  /** A cache of 6 bytes holds only the latest file, and a cache of 1 byte holds only the queued files. */
  readonly cacheBytes?: number | undefined;
}

/** Runs the steps and the restore. Each upload writes the text "file N", where N is the index of its step. */
const restoreAfter = async ({ steps, cacheBytes }: History) => {
  const { world, id, device, node, ...rest } = await photoWorld();
  await rest.db.close();
  const db = await device.open({ fileCacheBytesMax: cacheBytes });
  const writeInOffice = (text: string) => rest.commentsOf(node).modify(id, { photo: storedFile(text) });
  const sync = async (): Promise<void> => {
    for (let round = 0; round < 3; round += 1) {
      world.nowMs += 1_000;
      await db.sync();
    }
  };
  await writeInOffice("old");
  await sync();
  let restore = await node.backUp();
  let lastText: string | undefined;
  for (const [at, step] of (steps.split(", ") as Step[]).entries()) {
    if (step === "upload" || step === "remove") lastText = step === "upload" ? `file ${at}` : undefined;
    if (step === "upload") await db.kinds.comment.putFile(id, "photo", jpeg(`file ${at}`));
    else if (step === "remove") await db.kinds.comment.deleteFile(id, "photo");
    else if (step === "new database") await (await node.backUp())();
    else if (step === "backup") restore = await node.backUp();
    else if (step === "office") await writeInOffice(`office ${at}`).then(sync);
    else await sync();
  }
  await restore();
  const result = async () => [await rest.onNode(id, node), db.status().rejected.map(({ code }) => code)];
  return { lastText, result, sync, world, writeInOffice };
};

const STEPS = [
  "upload, sync, office, upload",
  "upload, sync, office, remove",
  "remove, sync, office, upload",
  "upload, sync, office, upload, upload",
  "upload, sync, office, upload, remove",
  "upload, sync, office, upload, sync, office, upload",
  "upload, sync, new database, office, upload, sync",
  "upload, sync, new database, office, remove, sync",
  "remove, sync, new database, office, upload, sync",
  "upload, sync, new database, office, upload, sync, upload, sync",
  "remove, sync, office, upload, sync, office, upload",
  "upload, sync, backup, office, upload, sync, office, upload",
  "upload, sync, office, backup, upload, sync, office, upload",
  "upload, sync, office, backup, upload, sync, office, remove",
  "remove, sync, office, backup, upload, sync, office, upload, sync, office, upload",
];

const HISTORIES = STEPS.flatMap((steps) => {
  // The cache has to hold the last file if a node has already confirmed it.
  const cacheSizes = steps.endsWith("sync") ? [undefined, 6] : [undefined, 6, 1];
  return cacheSizes.map((cacheBytes) => ({ steps, cacheBytes }));
});

test.for(HISTORIES)("the device's last write holds: %o", async (history) => {
  const { lastText, result, sync, world } = await restoreAfter(history);
  await sync();
  expect([await result(), world.rejections]).toEqual([[lastText, []], []]);
});

test("a file that the office writes after the restore is kept", async () => {
  const { result, sync, writeInOffice } = await restoreAfter({ steps: "upload, sync, office, upload", cacheBytes: 6 });
  await writeInOffice("newest");
  await sync();
  expect(await result()).toEqual(["newest", ["version_mismatch"]]);
});
