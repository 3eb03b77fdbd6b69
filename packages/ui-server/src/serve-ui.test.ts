import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { serveUi } from "./serve-ui.js";
import { placeFileOf } from "./ui-place.js";
import type { UiSource } from "./ui-source.js";

it("keeps one address for each explicit port, next to the default address", async () => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-ui-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const options = { directory, placeFile: placeFileOf(directory), files: new Map(), source: {} as UiSource };
  const serve = (port?: number) => serveUi({ ...options, port, onEntry: () => undefined });
  const findAddress = async (port?: number) => {
    const ui = await serve(port);
    await ui.close();
    return { port: Number(new URL(ui.url).port), path: new URL(ui.url).pathname };
  };

  const usual = await findAddress();
  const running = await serve();
  await expect(serve(usual.port)).rejects.toThrow(String(usual.port));
  const free = await findAddress(0);
  await running.close();
  expect(await readdir(directory)).toEqual(["ui.json"]);

  const explicit = await findAddress(free.port);
  expect(new Set([usual.path, free.path, explicit.path]).size).toBe(3);
  expect(await findAddress(free.port)).toEqual(explicit);
  expect(await findAddress(usual.port)).toEqual(usual);
  expect(await findAddress()).toEqual(usual);
});
