import type { ChangeId } from "./change-id.js";
import type { Seen } from "./ruv.js";
import type { ServerUuid } from "./uuid.js";

/**
 * The earlier changes to a value that a writer had seen when it overwrote the value. They are represented by the latest
 * timestamp per server, in microseconds. The writer's own server is omitted, because a server has always seen its own
 * earlier changes.
 *
 * See ./README.md, and the paper on dotted version vectors by Preguiça, Baquero, Almeida and others (2010).
 */
export type CausalContext = ReadonlyMap<ServerUuid, number>;

/**
 * The causal context of a writer that had seen no changes by other servers.
 *
 * @internal
 */
export const NO_CONTEXT: CausalContext = new Map();

/** A change together with the changes that its writer had seen. */
export interface CausalChange {
  readonly changeId: ChangeId;
  readonly context: CausalContext;
}

/**
 * Returns a function that maps each server to the latest of its timestamps that the writer of a change had seen. The
 * change itself is included.
 *
 * @internal
 */
export const knownTo =
  ({ changeId, context }: CausalChange): Seen =>
  (server) =>
    server === changeId.server ? changeId.ts : (context.get(server) ?? 0);

/**
 * Returns whether the writer of `later` had seen `earlier`, and therefore replaced it. Also returns true if both are
 * the same change.
 *
 * @internal
 */
export const isKnownTo = (later: CausalChange, earlier: ChangeId): boolean =>
  earlier.ts <=
  (earlier.server === later.changeId.server ? later.changeId.ts : (later.context.get(earlier.server) ?? 0));

/** Returns the causal context for a change by `writer` that replaces the changes in `known`. */
export const contextOver = (known: Iterable<CausalChange>, writer: ServerUuid): CausalContext => {
  let context: Map<ServerUuid, number> | undefined;
  const observe = (server: ServerUuid, ts: number): void => {
    if (server === writer || ts <= (context?.get(server) ?? 0)) return;
    context ??= new Map();
    context.set(server, ts);
  };
  for (const change of known) {
    observe(change.changeId.server, change.changeId.ts);
    for (const [server, ts] of change.context) observe(server, ts);
  }
  return context ?? NO_CONTEXT;
};

export const sameContext = (left: CausalContext, right: CausalContext): boolean => {
  if (left.size !== right.size) return false;
  for (const [server, ts] of left) if (right.get(server) !== ts) return false;
  return true;
};
