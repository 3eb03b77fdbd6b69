import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { TokenDirectory } from "./token-directory.js";

let folder: string;
let tokens: TokenDirectory;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "concordat-tokens-"));
  tokens = new TokenDirectory(folder);
  await tokens.add({ name: "reports", scope: "read", sha256: "0".repeat(64), createdAt: "2026-01-01T00:00:00.000Z" });
});

afterEach(() => rm(folder, { recursive: true }));

const edit = async (expiresAt: unknown): Promise<void> => {
  const file = join(folder, "tokens", "reports.json");
  await writeFile(file, JSON.stringify({ ...JSON.parse(await readFile(file, "utf8")), expiresAt }));
};

test.each(["31.12.2025", "01/02/2025", "soon", "", "2025-13-01", 1_767_139_200])(
  "rejects a token with the expiry time %j, and reports the file and the expected format",
  async (expiresAt) => {
    await edit(expiresAt);
    await expect(tokens.find("reports")).rejects.toThrow(/reports\.json.*2027-01-31T12:00:00Z/);
  },
);

test.each(["2025-12-31", "2025-12-31T10:00:00Z", "2025-12-31T10:00:00.5+02:00"])(
  "accepts %s as a token's expiry time",
  async (expiresAt) => {
    await edit(expiresAt);
    expect(await tokens.find("reports")).toMatchObject({ expiresAt });
  },
);

test("reads a token that an editor saved with a byte order mark", async () => {
  const file = join(folder, "tokens", "reports.json");
  await writeFile(file, `\ufeff${await readFile(file, "utf8")}`);
  expect(await tokens.find("reports")).toMatchObject({ name: "reports" });
});

test.each(["reports - Copy.json", "new.json", "._reports.json"])(
  "lists the valid tokens and reports the invalid file %s",
  async (name) => {
    await writeFile(join(folder, "tokens", name), "");
    const strays: string[] = [];
    expect(await tokens.list((reason) => strays.push(reason))).toMatchObject([{ name: "reports" }]);
    expect(strays).toEqual([expect.stringContaining(name)]);
  },
);
