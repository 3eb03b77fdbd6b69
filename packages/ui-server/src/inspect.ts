import { existsSync } from "node:fs";
import { join } from "node:path";
import { type ChangeFeed, type Replica, ReplicaError } from "@concordat/replica";
import { replicaSource } from "./replica-source.js";
import { serveUi } from "./serve-ui.js";

export interface InspectOptions {
  /** On 127.0.0.1. Default: any free one. */
  readonly port?: number | undefined;
  /** A page that changes nothing. */
  readonly readOnly?: boolean | undefined;
}

export interface InspectedReplica {
  /** The link, which works once, within ten minutes. */
  readonly url: string;
  /** Ends the page. The replica stays open. */
  close(): Promise<void>;
}

/**
 * Serves the page of the replica's data until either is closed.
 *
 * @param directory of the built page. @throws ReplicaError `invalid_argument`, `closed`
 */
export const inspect = async (
  replica: Replica,
  { port = 0, readOnly = false }: InspectOptions,
  directory: () => string,
): Promise<InspectedReplica> => {
  const closed = new AbortController();
  const changes = replica.changes({ signal: closed.signal });
  const source = replicaSource(replica, { name: "this program", isReadOnly: readOnly });
  const options = { port, source, onEntry: () => undefined, directory: builtPage(directory) };
  const ui = await serveUi(options).catch((cause: Error) => {
    throw new ReplicaError("invalid_argument", `inspect: ${cause.message}`, { cause });
  });
  const close = (): Promise<void> => {
    closed.abort();
    return ui.close();
  };
  void endOf(changes).then(close, close);
  return { url: ui.url, close };
};

/** A bundle has the code of the package, and not the files of the page. */
const builtPage = (directory: () => string): string => {
  let place = "the folder ui beside the bundle";
  try {
    place = directory();
    if (existsSync(join(place, "index.html"))) return place;
  } catch {
    // A CommonJS bundle does not know its place.
  }
  throw new ReplicaError(
    "invalid_argument",
    `inspect: the page is not in this bundle: copy node_modules/concordat/packages/concordat/dist/ui to ${place}, keep the package concordat outside of the bundle, or inspect only in development`,
  );
};

/** Resolves when the replica closes or the signal of its feed aborts. */
const endOf = async (changes: ChangeFeed): Promise<void> => {
  for await (const _ of changes);
};
