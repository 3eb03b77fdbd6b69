// Reads the requests of the client protocol, as spec/client-protocol.md describes them.
import type { RejectedWrite } from "@concordat/client";
import type { Operation, SyncRequest } from "@concordat/client/protocol";
import type { KindName, Scalar } from "../model/row.js";
import { NO_CHANGES, type Write } from "../model/write.js";
import { scalarOf } from "./conversions.js";
import type { Values } from "./kind-calls.js";

/** A request as the client has passed it to `fetch`. */
export interface ClientRequest {
  readonly url: URL;
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Uint8Array | ReadableStream<Uint8Array> | undefined;
  /** The parsed body, unless the request is for a file. */
  readonly sync: SyncRequest | undefined;
}

/** Returns whether a request can change the node's data, or can confirm a write. */
export const isWriting = ({ method, sync }: ClientRequest): boolean =>
  sync ? sync.writes.length > 0 : method !== "GET";

export const writeOfOperation = (operation: Operation): Write => {
  const { changes, isCondition = false, kind, op, uuid } = operation;
  const fields: Record<string, Scalar | undefined> = {};
  const seen: Record<string, Scalar | undefined> = {};
  let write: Write = {
    ...NO_CHANGES,
    op,
    kind: kind as KindName,
    uuid,
    fields,
    seen,
    isCondition,
    isGuarded: "seen" in operation,
  };
  for (const [name, change] of Object.entries(changes)) {
    if (change.merge === "counter") write = { ...write, increment: change.increment, count: change.value };
    else if (change.merge === "set")
      write = { ...write, addedTags: change.add.map(String), removedTags: change.remove.map(String) };
    else if (change.merge === "register") {
      fields[name] = scalarOf(name, change.value);
      seen[name] = scalarOf(name, change.seen);
    } else {
      for (const key of [...Object.keys(change.set), ...change.remove]) {
        fields[`${name}.${key}`] = scalarOf(name, change.set[key]);
        seen[`${name}.${key}`] = scalarOf(name, change.seen[key]);
      }
    }
  }
  return write;
};

/** Converts a request that writes or removes a file. `nameOf` returns the name of the file with a given hash. */
export const writeOfUpload = ({ headers, url }: ClientRequest, nameOf: (sha256: string) => string): Write => {
  const seenHash = headers["if-match"]?.replaceAll('"', "");
  return {
    ...NO_CHANGES,
    op: "modify",
    kind: "photo",
    uuid: url.searchParams.get("entry") ?? "",
    fields: { image: url.searchParams.get("name") ?? undefined },
    seen: { image: seenHash && nameOf(seenHash) },
  };
};

/** Converts a write in a client's list of rejected transactions. */
export const writeOfRejected = ({ changes, kind, op, uuid }: RejectedWrite): Write => {
  const { labels, points, tags, ...registers } = changes as Values & {
    readonly labels?: { readonly set: Values; readonly remove: readonly string[] };
    readonly points?: { readonly increment: number };
    readonly tags?: { readonly add: readonly string[]; readonly remove: readonly string[] };
  };
  const fields = [
    ...Object.entries(registers).map(([name, value]) => [name === "remark" ? "note" : name, scalarOf(name, value)]),
    ...[...Object.keys(labels?.set ?? {}), ...(labels?.remove ?? [])].map((key) => [`labels.${key}`, labels?.set[key]]),
  ];
  return {
    op,
    kind: kind as KindName,
    uuid,
    fields: Object.fromEntries(fields),
    addedTags: tags?.add ?? [],
    removedTags: tags?.remove ?? [],
    increment: points?.increment ?? 0,
  };
};
