import { existsSync } from "node:fs";
import { join } from "node:path";
import { type ChangeFeed, type Replica, ReplicaError } from "@concordat/replica";
import { expectOnlyOptions } from "@concordat/replica/portable";
import { replicaSource } from "./replica-source.js";
import { serveUi } from "./serve-ui.js";

/** Options for `inspect`. */
export interface InspectOptions {
  /** The port on 127.0.0.1. Defaults to any free port. */
  readonly port?: number | undefined;
  /** Disables all changes in the web UI. */
  readonly readOnly?: boolean | undefined;
}

/** A running web UI for a replica. */
export interface InspectedReplica {
  /** The link to the web UI. It works once and expires after ten minutes. */
  readonly url: string;
  /** Stops serving the web UI. The replica stays open. */
  close(): Promise<void>;
  /** Calls `close` at the end of a block with `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Serves the web UI for a replica until either the UI or the replica is closed.
 *
 * @param directory returns the directory of the built web UI
 * @throws ReplicaError with the code `invalid_argument` or `closed`
 */
export const inspect = async (
  replica: Replica,
  given: InspectOptions,
  directory: () => string,
): Promise<InspectedReplica> => {
  expectOnlyOptions(given, { port: true, readOnly: true });
  const { port = 0, readOnly = false } = given;
  const closed = new AbortController();
  const changes = replica.changes({ signal: closed.signal });
  const source = replicaSource(replica, { name: "this application", isReadOnly: readOnly });
  const options = { port, source, onEntry: () => undefined, directory: builtPage(directory) };
  const ui = await serveUi(options).catch((cause: Error) => {
    throw new ReplicaError("invalid_argument", `inspect: ${cause.message}`, { cause });
  });
  const close = (): Promise<void> => {
    closed.abort();
    return ui.close();
  };
  void endOf(changes).then(close, close);
  return { url: ui.url, close, [Symbol.asyncDispose]: close };
};

/**
 * Locates the built web UI. A bundler includes the package's code but not these static files, so they may be missing.
 */
const builtPage = (directory: () => string): string => {
  let place = "a ui directory next to the bundle";
  try {
    place = directory();
    if (existsSync(join(place, "index.html"))) return place;
  } catch {
    // A CommonJS bundle cannot determine its own location.
  }
  throw new ReplicaError(
    "invalid_argument",
    `inspect: the web UI's files are missing from this bundle. Copy node_modules/concordat/packages/concordat/dist/ui to ${place}, mark the concordat package as external, or call inspect() only in development.`,
  );
};

/** Resolves when the replica closes or the feed's signal aborts. */
const endOf = async (changes: ChangeFeed): Promise<void> => {
  for await (const _ of changes);
};
