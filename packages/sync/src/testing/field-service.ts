import { readFileSync } from "node:fs";
import {
  type Client,
  type ClientOptions,
  type ClientStorage,
  memoryClientStorage,
  openClient,
} from "@concordat/client";
import { defineKinds, type KindReplica, openReplica, type ReplicaOptions, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync, type SyncOptions } from "../index.js";
import type { SyncWorld } from "./sync-world.js";

const GUIDE = readFileSync(new URL("../../../../docs/guides/sharing.md", import.meta.url), "utf8");

const [RULES = ""] = GUIDE.split("\n## Subscriptions\n");

/** The guide's first program without its imports, and without the blocks that tell its story and print something. */
const PROGRAM = [...RULES.matchAll(/```js\n(.*?)```\n\n(```text output)?/gs)]
  .map(([, code, output]) => (output ? "" : code))
  .join("\n")
  .replaceAll("Date.now()", "nowMs()")
  .replace(/^import .*$/gm, "");

type Text = { type: "string" };

/** The parts of the guide's schema that the tests use. */
export type FieldKinds = {
  customer: { area: Text };
  job: { area: Text; customer: { reference: "customer" }; assignee: Text; isDone: { type: "boolean" } };
  note: { job: { reference: "job" }; text: Text };
  photo: { job: { reference: "job" }; image: { type: "file" } };
  van: { area: Text; driver: Text; valves: { merge: "counter" } };
};

/** The declarations of the guide's program. */
export interface FieldService {
  readonly db: KindReplica<FieldKinds>;
  readonly LATE_WORK_MS: number;
  assign(transaction: unknown, job: Uuid, assignee: string): Promise<void>;
  openPhone(user: string): Promise<Client<FieldKinds>>;
}

interface Surroundings {
  storageOf(user: string): ClientStorage;
  /** Runs before each request and before each response, and throws to lose it. */
  transmit(): void;
}

/** Runs the program of the guide on sharing, with the clock and the randomness of `world`. */
export const startFieldService = (world: SyncWorld, surroundings: Surroundings): Promise<FieldService> => {
  const { clock, logged } = world;
  const scope = {
    defineKinds,
    memoryStorage,
    memoryClientStorage,
    nowMs: () => world.nowMs,
    openReplica: (options: ReplicaOptions) => openReplica({ ...options, clock, random: world.random() }),
    createSync: (db: KindReplica<FieldKinds>, options: SyncOptions<FieldKinds>) =>
      createSync(db, {
        ...options,
        clock,
        replicationTimeoutMs: 0,
        onRejection: (rejection) => world.rejections.push(rejection),
        onWarning: (message) => logged.push(message),
        onError: (error) => logged.push(error),
      }),
    openClient: (options: ClientOptions<FieldKinds> & { fetch: typeof fetch }) =>
      openClient<FieldKinds>({
        ...options,
        storage: surroundings.storageOf(options.user),
        ports: { clock, random: world.random() },
        fetch: async (url, init) => {
          surroundings.transmit();
          const response = await options.fetch(url, init);
          const body = await response.arrayBuffer();
          surroundings.transmit();
          return new Response(body.byteLength > 0 ? body : null, response);
        },
      }),
  };
  const result = "{ db, LATE_WORK_MS, assign, openPhone }";
  const run = new Function(...Object.keys(scope), `return (async () => {\n${PROGRAM}\nreturn ${result};\n})();`);
  return run(...Object.values(scope));
};
