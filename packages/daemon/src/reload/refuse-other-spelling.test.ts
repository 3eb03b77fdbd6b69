import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { refuseOtherSpelling } from "./refuse-other-spelling.js";

it("accepts an existing directory that is listed under its other Unicode spelling, as on macOS", async () => {
  const parent = fs.mkdtempSync(join(tmpdir(), "concordat-test-"));
  const dbPath = join(parent, "Café".normalize("NFC"));
  fs.mkdirSync(dbPath);
  const listDecomposed = async (path: string) => fs.readdirSync(path).map((name) => name.normalize("NFD"));
  const readdir = vi.spyOn(fs.promises, "readdir").mockImplementation(listDecomposed as never);
  syncBuiltinESMExports();
  onTestFinished(() => {
    readdir.mockRestore();
    syncBuiltinESMExports();
    fs.rmSync(parent, { recursive: true });
  });
  await expect(refuseOtherSpelling({ dbPath })).resolves.toBeUndefined();
});
