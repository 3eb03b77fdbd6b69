import { randomUUID } from "node:crypto";
import type { JsonObject } from "@concordat/json";
import { notesIn, type Replica, type Uuid } from "@concordat/replica";
import { describe, expect, test } from "vitest";
import { openImporting } from "../read/testing/importing-replica.js";
import { uuidOfText } from "./derived-uuid.js";
import { importActor } from "./import-actor.js";
import { importRows } from "./import-rows.js";
import { forgetImports, listImports } from "./import-runs.js";
import { RowSearch } from "./row-search.js";
import { undoImport } from "./undo-import.js";

const attributes = { sku: { unique: true }, price: {}, stock: { merge: "counter" }, tags: { merge: "set" } } as const;
const KINDS = { product: attributes, sample: attributes };

/** Starts an import, and returns its ID and a function that sends one batch. */
const startImport = async (replica: Replica) => {
  const request = { id: randomUUID() as Uuid, file: "products.json", line: 1, key: "sku" };
  const search = await RowSearch.open(replica, request);
  const send = (...all: JsonObject[]) => {
    const rows = all.map((one) => ({
      uuid: uuidOfText(JSON.stringify(one)),
      attributes: { kind: "product", ...one },
      isDerived: true,
    }));
    return importRows(replica, { ...request, rows }, search);
  };
  return { id: request.id, send };
};

const importAll = async (replica: Replica, ...rows: JsonObject[]): Promise<Uuid> => {
  const { id, send } = await startImport(replica);
  await send(...rows);
  return id;
};

const notesOf = async (replica: Replica, prefix = ""): Promise<Map<string, string>> => {
  const notes = new Map<string, string>();
  await replica.transact(async (transaction) => {
    for await (const [name, text] of notesIn(transaction).list(prefix)) notes.set(name, text);
  });
  return notes;
};

describe("short notes", () => {
  const tea = { sku: "T1", price: 480, stock: 10, tags: ["secret blend"] };

  test("stay short when the import is forgotten, and are still the base of the next import", async () => {
    const { replica, values } = await openImporting(KINDS);
    const [uuid] = (await (await startImport(replica)).send(tea)).uuids as [Uuid];
    const note = (await notesOf(replica)).get(uuid);
    expect(note?.length).toBeLessThan(120);
    await forgetImports(replica, Number.MAX_SAFE_INTEGER);
    expect((await notesOf(replica)).get(uuid)).toBe(note);
    expect([...(await notesOf(replica, "form ")).values()].join()).not.toContain("secret");
    await replica.modify(uuid, { price: 490, stock: { increment: -1 } });
    await importAll(replica, { ...tea, stock: 20, tags: ["black"] });
    expect(await values("price", "stock", "tags")).toEqual(["490 19 black"]);
  });

  test("leave nothing behind once an undone import is forgotten", async () => {
    const { replica } = await openImporting(KINDS);
    await undoImport(replica, await importAll(replica, tea));
    await forgetImports(replica, Number.MAX_SAFE_INTEGER);
    expect((await notesOf(replica, "form ")).size).toBe(0);
  });
});

test("the first import of a node sees the entries that it, or somebody else, has written since it began", async () => {
  for (const isOwn of [true, false]) {
    const { replica } = await openImporting(KINDS);
    const [first, other] = [await startImport(replica), await startImport(replica)];
    await first.send({ sku: "C1" });
    await (isOwn ? first : other).send({ sku: "T1", price: 480 });
    expect((await first.send({ sku: "T1", price: 480 })).outcomes).toEqual(["same"]);
  }
});

describe("with history", () => {
  const open = async (excludedKinds: string[] = []) => {
    const importing = await openImporting(KINDS);
    await importing.replica.setHistory({ enabled: true, excludedKinds });
    for (const kind of ["product", "sample"]) await importing.replica.create({ kind, sku: kind, stock: 10 });
    return importing;
  };
  const stocked = (kind: string) => ({ kind, sku: kind, stock: 100 });

  test("the notes undo the entries that the history excludes, and a revert then changes nothing", async () => {
    const { replica, values } = await open(["sample"]);
    const id = await importAll(replica, stocked("product"), stocked("sample"));
    expect(await undoImport(replica, id)).toMatchObject({ restored: 2, removed: 0, left: 0 });
    await replica.revert({ by: importActor(id) });
    expect(await values("stock")).toEqual(["10", "10"]);
  });

  test("an import stays in effect until all of its transactions are reverted, and returns with a redo", async () => {
    const { replica, values } = await open();
    const { id, send } = await startImport(replica);
    for (const kind of ["product", "sample"]) await send(stocked(kind));
    const { transactions } = await replica.history({ by: importActor(id) });
    const undoneAfterReverting = async (transaction: string | undefined) => {
      const { revert } = await replica.revert({ transactions: [transaction ?? ""] });
      return { revert: revert?.id, isUndone: (await listImports(replica))[0]?.undoneAt !== undefined };
    };
    expect((await undoneAfterReverting(transactions[0]?.id)).isUndone).toBe(false);
    const last = await undoneAfterReverting(transactions[1]?.id);
    expect([last.isUndone, (await undoneAfterReverting(last.revert)).isUndone]).toEqual([true, false]);
    await importAll(replica, stocked("product"), stocked("sample"));
    expect(await values("stock")).toEqual(["100", "100"]);
  });

  test("the rows of an interrupted revert can be imported again once the revert has finished", async () => {
    const { replica } = await open();
    const rows = Array.from({ length: 501 }, (_, at) => ({ sku: `S${at}` }));
    const by = importActor(await importAll(replica, ...rows));
    const stop = new AbortController();
    await expect(replica.revert({ by }, { signal: stop.signal, onProgress: () => stop.abort() })).rejects.toThrow();
    await listImports(replica);
    await replica.revert({ by });
    await importAll(replica, ...rows);
    expect(await replica.count()).toBe(503);
  });
});
