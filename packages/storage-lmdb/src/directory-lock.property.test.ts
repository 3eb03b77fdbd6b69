import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cp, mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, it } from "vitest";
import { lmdbStorage } from "./lmdb-storage.js";

type Action = "open" | "close" | "copy";

/** Performs an action on the directory, and resolves to "done" or an error code. */
type Actor = (action: Action) => Promise<string>;

/** Runs a process in its own PID namespace, like a container. Not every machine permits this. */
const OWN_PROCESS_IDS = ["unshare", "--user", "--map-root-user", "--pid", "--fork", "--mount-proc", "--kill-child"];
const canHaveOwnProcessIds = spawnSync("unshare", [...OWN_PROCESS_IDS.slice(1), "true"]).status === 0;

let parent: string;
let directory: string;
const children: ChildProcessWithoutNullStreams[] = [];
const actors: Actor[] = [];

const actorHere = (): Actor => {
  const storage = lmdbStorage(directory);
  const actions: Record<Action, () => Promise<unknown>> = {
    open: () => storage.open(),
    close: () => storage.close(),
    copy: async () => {
      await cp(directory, join(parent, "copy"), { recursive: true });
      await rm(join(parent, "copy"), { recursive: true });
    },
  };
  return (action) =>
    actions[action]().then(
      () => "done",
      (error: unknown) => Object(error).code as string,
    );
};

const actorElsewhere = (...prefix: string[]): Actor => {
  const [command = "", ...words] = [...prefix, process.execPath, "test/lock-actor.mjs", directory];
  const child = spawn(command, words, { cwd: new URL("..", import.meta.url) });
  children.push(child);
  return async (action) => {
    const answered = once(child.stdout, "data");
    child.stdin.write(`${action}\n`);
    return String((await answered)[0]).trim();
  };
};

beforeAll(async () => {
  parent = await mkdtemp(join(tmpdir(), "storage-lmdb-turns-"));
  directory = join(parent, "data");
  await mkdir(directory);
  actors.push(actorHere(), actorHere(), actorElsewhere());
  if (canHaveOwnProcessIds) actors.push(actorElsewhere(...OWN_PROCESS_IDS), actorElsewhere(...OWN_PROCESS_IDS));
});

afterAll(async () => {
  for (const child of children) {
    const exited = once(child, "exit");
    child.stdin.end();
    await exited;
  }
  await rm(parent, { recursive: true });
});

it("lets only one process open the directory at a time, for any order of opening, closing and copying", async () => {
  const step = fc.record({
    who: fc.nat({ max: 4 }).map((who) => who % actors.length),
    action: fc.constantFrom<Action>("open", "open", "close", "copy"),
  });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 8, maxLength: 16 }), async (steps) => {
      let holder: number | undefined;
      for (const { who, action } of steps) {
        const answer = await actors[who]?.(action);
        const isRefused = action === "open" && holder !== undefined;
        expect(answer).toBe(isRefused ? "storage_locked" : "done");
        if (action === "open") holder ??= who;
        if (action === "close" && holder === who) holder = undefined;
      }
      for (const actor of actors) await actor("close");
    }),
    { numRuns: 10 },
  );
});
