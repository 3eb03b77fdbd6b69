import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { AcknowledgedEndFile } from "./acknowledged-end.js";

let directory: string;
let file: AcknowledgedEndFile;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "storage-lmdb-end-"));
  file = new AcknowledgedEndFile(join(directory, "end"));
});

afterEach(async () => {
  await file.close();
  await rm(directory, { recursive: true });
});

const stored = () => new AcknowledgedEndFile(join(directory, "end")).read();

test("records the offset at which the last log record ends", async () => {
  for (let bytes = 1; bytes <= 100; bytes += 1) file.write({ after: 7, bytes });
  await vi.waitFor(async () => expect(await stored()).toEqual({ after: 7, bytes: 100 }));
});

test("records the log's end offset even while commits arrive continuously", async () => {
  let bytes = 0;
  while ((await stored()) === undefined) {
    bytes += 1;
    file.write({ after: 7, bytes });
  }
  expect((await stored())?.bytes).toBeLessThanOrEqual(bytes);
});

test("close() immediately writes a log end offset that is still pending", async () => {
  file.write({ after: 7, bytes: 5 });
  await file.close();
  expect(await stored()).toEqual({ after: 7, bytes: 5 });
});
