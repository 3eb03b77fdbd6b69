// Never change `recorded-store.json`, which version 3.0 has written. Record another file for a new stored form.
import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { memoryClientStorage, openClient } from "../index.js";

test("a recorded encrypted store opens with its unsent write and its file", async () => {
  const recorded: Record<string, [string, string][]> = JSON.parse(
    await readFile(new URL("recorded-store.json", import.meta.url), "utf8"),
  );
  const storage = memoryClientStorage();
  for (const [name, rows] of Object.entries(recorded))
    await (await storage.open(name)).write(new Map(rows), { key: "revision", value: undefined });
  const kinds = { patient: { name: { type: "string" }, photo: { type: "file" } } } as const;
  const encryptionKey = new Uint8Array(32).fill(7);
  const db = await openClient({ url: "/sync", user: "ann", kinds, storage, encryptionKey, autoSync: false });
  const patient = await db.kinds.patient.first();
  const photo = patient && (await db.kinds.patient.getFile(patient.uuid, "photo"));
  expect([patient?.attributes.name, await photo?.text(), db.status().unsent]).toEqual(["Rosa", "a wound", 2]);
  await db.close();
});
