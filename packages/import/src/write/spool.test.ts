import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Spool } from "./spool.js";

const VALUES = [{ name: "Käse 🧀" }, "\ud800", [1, null], { name: "x".repeat(70_000) }, 0];

test.for([0, 20, 1e6])("returns its values in any order, if it holds %i characters", async (heldCharactersMax) => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const spool = new Spool({ directory, heldCharactersMax });
  for (const some of [VALUES.slice(0, 2), [], VALUES.slice(2, 3), VALUES.slice(3)]) spool.append(some);
  expect([4, 0, 3, 1, 2].map((at) => spool.at(at))).toEqual([4, 0, 3, 1, 2].map((at) => VALUES[at]));
  spool.close();
  expect(await readdir(directory)).toEqual([]);
  expect(() => spool.at(0)).toThrow("ended");
});

test("names the directory that it cannot write to", () => {
  const directory = join(tmpdir(), "concordat-test-absent");
  expect(() => new Spool({ directory, heldCharactersMax: 0 }).append([1])).toThrow(directory);
});
