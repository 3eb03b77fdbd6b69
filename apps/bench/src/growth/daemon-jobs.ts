import type { Agent } from "node:http";
import { ask } from "../daemon/ask.js";
import type { Daemon } from "../daemon/daemon.js";
import { sampleUuid } from "../sample/sample-entries.js";

/** A benchmark job that sends a request to a daemon or runs a command. */
export interface DaemonJob {
  readonly what: string;
  readonly readsAll: boolean;
  run(daemon: Daemon, agent: Agent): Promise<unknown>;
}

/**
 * Indexes the `kind` attribute. With this index, the time to list a small kind should not depend on the database size.
 */
export const KIND_RULES = "[attributes.kind]\nindex = true\nordered = true";
export const FEW_OF_A_KIND = {
  operations: Array.from({ length: 100 }, (_, at) => ({ op: "create", attributes: { kind: "till", number: at } })),
};

const route = (path: string, readsAll = false): DaemonJob => ({
  what: `GET ${path}`,
  readsAll,
  run: (daemon, agent) => ask(agent, daemon.socketPath, { path }),
});

const command = (words: string, readsAll = false): DaemonJob => ({
  what: `concordat ${words}`,
  readsAll,
  run: (daemon) => daemon.run(words.split(" ")),
});

export const DAEMON_JOBS: readonly DaemonJob[] = [
  { ...route(`/v1/entries/${sampleUuid(0)}`), what: "GET /v1/entries/{uuid}" },
  route("/v1/entries"),
  route("/v1/entries?filter=employeeNumber%20eq%201000000", true),
  route("/v1/entries?kind=till"),
  route("/v1/kinds"),
  route("/v1/conflicts"),
  route("/v1/status"),
  route("/readyz"),
  route("/metrics"),
  {
    what: "POST /v1/transactions with 100 operations",
    readsAll: false,
    run: (daemon, agent) =>
      ask(agent, daemon.socketPath, {
        method: "POST",
        path: "/v1/transactions",
        body: {
          operations: Array.from({ length: 100 }, (_, at) => ({
            op: "patch",
            uuid: sampleUuid(at),
            attributes: { city: `${Math.random()}` },
          })),
        },
      }),
  },
  command("status"),
  command("entry list"),
  command("conflicts list"),
  command("doctor"),
  command("export", true),
  command("backup -", true),
  command("digest", true),
  command("verify", true),
];
