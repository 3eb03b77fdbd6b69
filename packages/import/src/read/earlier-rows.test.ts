import { TextError } from "@concordat/config";
import { notesIn, type Replica } from "@concordat/replica";
import { describe, expect, it } from "vitest";
import { replicaTarget } from "./import-target.js";
import { type OpenedImport, openUpload } from "./open-import.js";
import { runImport } from "./run-import.js";
import { openImporting } from "./testing/importing-replica.js";

const ROWS = 20;
const FILE = `item,note\n${"Tea,unknown\n".repeat(ROWS)}`;
const OPTIONS = { kind: "line", null: ["unknown"], name: "lines.csv", file: "-", putsBack: true };

describe("a pipe that is too long to be compared", () => {
  const importAgain = async (replica: Replica, replace = false) => {
    const target = replicaTarget(replica);
    const opened = await openUpload(OPTIONS.name, Buffer.from(FILE), OPTIONS, await target.schema());
    // A real pipe ends its preview in this way after 64 MiB.
    async function* rowsBefore(): ReturnType<OpenedImport["rowsBefore"]> {
      for await (const row of opened.rowsBefore()) {
        if (row.line > 10) throw new TextError("has not been read yet", 0, "");
        yield row;
      }
    }
    return runImport(target, { ...opened, rowsBefore }, { ...OPTIONS, replace });
  };

  it.each(["a recorded", "an unrecorded"])("doubles no row of %s earlier reading", async (reading) => {
    const { load, replica } = await openImporting();
    await load(FILE, { kind: "line" });
    const isUnrecorded = reading === "an unrecorded";
    if (isUnrecorded)
      await replica.transact(async (tx) => {
        for await (const [name] of notesIn(tx).list("reading ")) notesIn(tx).write(name, undefined);
      });
    const outcome = await importAgain(replica, isUnrecorded).catch((error: unknown) => error);
    expect(await replica.count()).toBe(ROWS);
    expect(outcome).toMatchObject({ message: expect.stringContaining("too long") });
  });

  it("does not stop the import if the reading is unchanged", async () => {
    const { load, replica } = await openImporting();
    await load("item,note\nTea,unknown\nTea,unknown\n", OPTIONS);
    await importAgain(replica);
    expect(await replica.count()).toBe(ROWS);
  });
});
